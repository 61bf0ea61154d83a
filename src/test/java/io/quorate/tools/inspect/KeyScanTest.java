package io.quorate.tools.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.own.ChildrenRequest;
import io.quorate.proto.own.ChildrenResponse;
import io.quorate.proto.own.SearchRequest;
import io.quorate.proto.own.SearchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a scan costs a store that, like etcd, counts all keys of each range. */
class KeyScanTest {
  private static final int KEYS_PER_CHILD = 5000;

  /** Keys such as {@code /pods/ns-1007/pod-10042}, which exist only while they are read. */
  private static final class CountingStore implements Calls {
    private final int keys;
    private long counted;
    private int ranges;

    CountingStore(int children) {
      keys = children * KEYS_PER_CHILD;
    }

    static String child(int number) {
      return "/pods/ns-" + (1000 + number) + "/";
    }

    static String key(int i) {
      return child(i / KEYS_PER_CHILD) + "pod-" + (10_000 + i % KEYS_PER_CHILD);
    }

    int keysBefore(ByteString key) {
      int low = 0;
      for (int high = keys; low < high; ) {
        int middle = (low + high) / 2;
        if (key(middle).compareTo(key.toStringUtf8()) < 0) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    @Override
    @SuppressWarnings("unchecked")
    public <Q extends MessageLite, A extends MessageLite> A call(
        RpcMethod<Q, A> method, Q request) {
      RangeRequest range = (RangeRequest) request;
      int first = keysBefore(range.getKey());
      int count = Math.max(0, keysBefore(range.getRangeEnd()) - first);
      RangeResponse.Builder response = RangeResponse.newBuilder().setCount(count);
      for (int i = 0; i < Math.min(count, range.getLimit()); i++) {
        response.addKvs(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key(first + i))));
      }
      counted += count;
      ranges++;
      return (A) response.setMore(count > range.getLimit()).build();
    }
  }

  @Test
  void listsLargeChildrenWithoutCountingTheRestForEach() {
    CountingStore store = new CountingStore(300);
    ChildrenRequest.Builder request =
        ChildrenRequest.newBuilder().setPrefix(ByteString.copyFromUtf8("/pods/")).setLimit(1000);
    List<String> all = new ArrayList<>();
    do {
      store.ranges = 0;
      ChildrenResponse page =
          KeyScan.children(range -> store.call(RpcMethods.RANGE, range), request.build());
      assertThat(store.ranges).isLessThan(150);
      page.getChildrenList().forEach(child -> all.add(child.getPrefix().toStringUtf8()));
      request.setFrom(page.getNext());
    } while (!request.getFrom().isEmpty());
    assertThat(all).isEqualTo(IntStream.range(0, 300).mapToObj(CountingStore::child).toList());
    // Ranges to the end of the prefix would count each key 150 times.
    assertThat(store.counted).isLessThan(15L * store.keys);
  }

  @Test
  void searchesEachKeyOnceInBoundedPages() {
    CountingStore store = new CountingStore(100);
    SearchRequest.Builder request =
        SearchRequest.newBuilder()
            .setPrefix(ByteString.copyFromUtf8("/pods/"))
            .setPart(ByteString.copyFromUtf8("pod-14999"));
    long scanned = 0;
    int found = 0;
    do {
      SearchResponse page =
          KeyScan.search(range -> store.call(RpcMethods.RANGE, range), request.build());
      assertThat(page.getScanned()).isLessThan(110_000);
      scanned += page.getScanned();
      found += page.getKeysCount();
      request.setFrom(page.getNext());
    } while (!request.getFrom().isEmpty());
    assertThat(scanned).isEqualTo(store.keys);
    assertThat(found).isEqualTo(100);
    assertThat(store.counted).isLessThan(15L * store.keys);
  }
}
