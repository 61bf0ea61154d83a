package io.quorate.tools.ctl.command;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.client.Change;
import io.quorate.client.KeyValue;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.RevisionFlags;
import io.quorate.tools.ctl.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * {@code make-mirror}: copies all keys with a prefix to another cluster, and then each change. A
 * revision here becomes a transaction there, unless it has more operations than are allowed. Leases
 * are not copied.
 */
final class MirrorCommand {
  private static final long REPORT_SECONDS = 30;

  private final Connection destination;
  private final Bytes prefix;
  private final Bytes newPrefix;
  private final int opsMax;
  private final AtomicLong copied = new AtomicLong();

  private MirrorCommand(Flags flags, Connection destination) {
    Bytes to = flags.bytes("dest-prefix");
    this.destination = destination;
    this.prefix = flags.bytes("prefix");
    this.newPrefix = to.isEmpty() && !flags.isSet("no-dest-prefix") ? prefix : to;
    this.opsMax = (int) Math.max(1, Math.min(Integer.MAX_VALUE, flags.number("max-txn-ops")));
  }

  static Command command() {
    return Command.of(
        "make-mirror [options] <destination>",
        "Copies keys to another cluster, and then mirrors each change",
        MirrorCommand::run,
        Flag.text("dest-cacert", "PEM file with the trusted CAs of the destination"),
        Flag.text("dest-cert", "PEM file with the client certificate for the destination"),
        Flag.isSet("dest-insecure-transport", "no TLS if the destination has no scheme").by("true"),
        Flag.text("dest-key", "PEM file with the private key of this certificate"),
        Flag.text(
            "dest-password", "password for the destination, if it is not part of --dest-user"),
        Flag.text("dest-prefix", "prefix of the copies, instead of --prefix"),
        Flag.text("dest-user", "name[:password] of the user at the destination"),
        new Flag(
            "max-txn-ops",
            "",
            Flag.Kind.UNSIGNED,
            "128",
            "maximum number of keys in a transaction"),
        Flag.isSet("no-dest-prefix", "remove the prefix from the copies"),
        Flag.text("prefix", "copy only keys with this prefix"),
        Flag.number("rev", "copy only the changes from this revision on"),
        RevisionFlags.TIME);
  }

  private static void run(Session session, List<String> arguments) {
    if (arguments.size() != 1) {
      throw CommandException.badArguments("make-mirror takes one destination argument");
    }
    Flags flags = session.flags();
    if (flags.isSet("no-dest-prefix") && !flags.bytes("dest-prefix").isEmpty()) {
      throw CommandException.badArguments(
          "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
    }
    Connection source = session.connect();
    MirrorCommand mirror =
        new MirrorCommand(flags, session.connector().connectToDestination(arguments.get(0)));
    long revision = RevisionFlags.first(flags, source);
    Watch all = Watch.prefix(flags.text("prefix"));
    Watch watch = revision > 1 ? all.at(revision) : all.withList();
    ScheduledExecutorService reports = Executors.newSingleThreadScheduledExecutor();
    try {
      var _ =
          reports.scheduleAtFixedRate(
              () -> session.out().line(Long.toString(mirror.copied.get())).flush(),
              REPORT_SECONDS,
              REPORT_SECONDS,
              TimeUnit.SECONDS);
      Connection.forEach(source.client().watch(watch), mirror::copy);
    } finally {
      reports.shutdownNow();
    }
  }

  private void copy(WatchSignal signal) {
    switch (signal) {
      case WatchSignal.Listing listing -> {
        List<RequestOp> puts = new ArrayList<>();
        listing.kvs().forEach(kv -> puts.add(put(kv)));
        execute(puts);
      }
      case WatchSignal.Changes changes -> {
        List<RequestOp> ops = new ArrayList<>();
        long revision = 0;
        for (Change change : changes.changes()) {
          if (change.revision() != revision) {
            execute(ops);
            ops.clear();
            revision = change.revision();
          }
          ops.add(change.isDelete() ? delete(change.key()) : put(change.kv()));
        }
        execute(ops);
      }
      // Deletions were missed, so the mirror would keep keys that do not exist.
      case WatchSignal.Resync _ ->
          throw new CommandException(Exit.ERROR, EtcdError.COMPACTED.text());
      case WatchSignal.Bookmark _ -> {}
    }
  }

  private void execute(List<RequestOp> ops) {
    for (int from = 0; from < ops.size(); from += opsMax) {
      List<RequestOp> part = ops.subList(from, Math.min(ops.size(), from + opsMax));
      destination.call(RpcMethods.TXN, TxnRequest.newBuilder().addAllSuccess(part).build());
      copied.addAndGet(part.size());
    }
  }

  private RequestOp put(KeyValue kv) {
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder()
                .setKey(renamed(kv.key()))
                .setValue(ByteString.copyFrom(kv.value().unsafeArray())))
        .build();
  }

  private RequestOp delete(Bytes key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(renamed(key)))
        .build();
  }

  private ByteString renamed(Bytes key) {
    Bytes name = newPrefix.concat(key.slice(prefix.size(), key.size()));
    return ByteString.copyFrom(name.unsafeArray());
  }
}
