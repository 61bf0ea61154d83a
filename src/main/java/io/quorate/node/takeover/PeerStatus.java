package io.quorate.node.takeover;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.FormatVersions;
import io.quorate.node.etcdformat.EtcdState;
import java.util.Optional;

/** What is known of one member during a takeover. */
sealed interface PeerStatus {
  /** It is down, or still runs etcd. */
  record Absent(String reason) implements PeerStatus {}

  /** It runs as a member of Quorate. */
  record Running(long incarnation) implements PeerStatus {}

  /**
   * A complete, durable copy of a converted store.
   *
   * @param incarnation identifies the store, and later the cluster that has begun with it
   * @param last the last entry of etcd that it contains
   * @param checksum the CRC-32C of its file
   */
  record Store(long incarnation, EtcdState.LogEnd last, long bytes, long checksum) {}

  /** Its directory is still etcd's. */
  record Pending(EtcdState etcd, Optional<Store> prepared) implements PeerStatus {
    Bytes encode() {
      ByteWriter out = etcd.write(new ByteWriter(256).put(FormatVersions.TAKEOVER));
      prepared.ifPresent(store ->
          out.putLong(store.incarnation())
              .putLong(store.last().term())
              .putLong(store.last().index())
              .putLong(store.bytes())
              .putLong(store.checksum()));
      return out.toBytes();
    }

    static Pending decode(Bytes bytes) {
      ByteReader in = new ByteReader(bytes);
      int version = in.get();
      if (version != FormatVersions.TAKEOVER) {
        throw new IllegalArgumentException(
            "takeover " + FormatVersions.refusal(version, FormatVersions.TAKEOVER, ""));
      }
      EtcdState etcd = EtcdState.read(in);
      return new Pending(
          etcd,
          in.isAtEnd()
              ? Optional.empty()
              : Optional.of(
                  new Store(
                      in.getLong(),
                      new EtcdState.LogEnd(in.getLong(), in.getLong()),
                      in.getLong(),
                      in.getLong())));
    }

    /** The status after a restart. The store is outdated if etcd has accepted entries since. */
    Pending restartedWith(EtcdState now) {
      boolean isSame =
          now.clusterId() == etcd.clusterId()
              && now.members().equals(etcd.members())
              && now.last().equals(etcd.last())
              && !now.contradicts(etcd);
      return new Pending(now, prepared.filter(store -> isSame));
    }
  }
}
