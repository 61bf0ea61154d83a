package io.quorate.compat;

import com.google.protobuf.ByteString;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.testkit.EtcdClient;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/** The objects that a cluster has from the start. Not thread-safe. */
final class ControlPlaneObjects {
  private static final int LOADING_MAX = 16;
  private static final int TXN_BYTES = 256 * 1024;
  private static final int TXN_OPERATIONS_MAX = 100;

  private final Map<ControlPlaneResource, List<StoredObject>> all =
      new EnumMap<>(ControlPlaneResource.class);
  private final Map<ControlPlaneResource, Integer> turns =
      new EnumMap<>(ControlPlaneResource.class);
  private final Map<ControlPlaneResource, Long> created = new EnumMap<>(ControlPlaneResource.class);

  /** Writes all objects, many in one transaction. */
  void load(EtcdClient client, int nodes, ObjectValues values) throws InterruptedException {
    for (ControlPlaneResource resource : ControlPlaneResource.values()) {
      all.put(resource, new ArrayList<>());
      load(client, resource, nodes * resource.perNode, values);
    }
  }

  private void load(
      EtcdClient client, ControlPlaneResource resource, int count, ObjectValues values)
      throws InterruptedException {
    Semaphore permits = new Semaphore(LOADING_MAX);
    List<CompletableFuture<List<StoredObject>>> parts = new ArrayList<>();
    int together = Math.min(TXN_OPERATIONS_MAX, TXN_BYTES / resource.valueBytes);
    for (int i = 0; i < count; ) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      List<ByteString> keys = new ArrayList<>();
      for (; i < count && keys.size() < together; i++) {
        keys.add(newKey(resource));
        PutRequest.Builder put =
            PutRequest.newBuilder()
                .setKey(keys.get(keys.size() - 1))
                .setValue(values.next(resource.valueBytes, 0));
        txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
      }
      permits.acquire();
      parts.add(
          client
              .start(EtcdClient.TXN, txn.build())
              .whenComplete((done, failure) -> permits.release())
              .thenApply(done -> stored(keys, done.getHeader().getRevision())));
    }
    parts.forEach(part -> all.get(resource).addAll(part.join()));
  }

  private static List<StoredObject> stored(List<ByteString> keys, long revision) {
    return keys.stream().map(key -> new StoredObject(key, revision)).toList();
  }

  private ByteString newKey(ControlPlaneResource resource) {
    return resource.key(created.merge(resource, 1L, Long::sum));
  }

  /** An object that does not exist yet. */
  StoredObject create(ControlPlaneResource resource) {
    return new StoredObject(newKey(resource), 0);
  }

  /** The objects take turns. */
  StoredObject next(ControlPlaneResource resource) {
    return all.get(resource).get(nextIndex(resource));
  }

  /** Puts {@code successor} in the place of the next object, which it returns. */
  StoredObject replaceNext(ControlPlaneResource resource, StoredObject successor) {
    return all.get(resource).set(nextIndex(resource), successor);
  }

  private int nextIndex(ControlPlaneResource resource) {
    int count = all.get(resource).size();
    return turns.merge(resource, 1, (turn, one) -> (turn + one) % count) % count;
  }
}
