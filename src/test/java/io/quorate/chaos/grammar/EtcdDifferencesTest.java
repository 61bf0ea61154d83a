package io.quorate.chaos.grammar;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdDifferencesTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("x");

  private final ReferenceStore store = new ReferenceStore();

  @ParameterizedTest
  @CsvSource({"-2, false", "-1, true", "0, false", "1, false"})
  void excludesOnlyTheWatchIdOfProgressNotifications(long id, boolean excluded) {
    WatchCreateRequest watch = WatchCreateRequest.newBuilder().setKey(KEY).setWatchId(id).build();

    assertThat(EtcdDifferences.concern(new Call(Call.Method.WATCH, watch), store))
        .isEqualTo(excluded);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void excludesCompactionAtARevisionThatDeletedAKeyTwice(boolean twice) {
    PutRequest put = PutRequest.newBuilder().setKey(KEY).build();
    DeleteRangeRequest delete =
        DeleteRangeRequest.newBuilder()
            .setKey(KEY)
            .setRangeEnd(ByteString.copyFrom(new byte[1]))
            .build();
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    if (twice) {
      txn.addSuccessBuilder().setRequestDeleteRange(delete);
    }
    txn.addSuccessBuilder().setRequestPut(put);
    txn.addSuccessBuilder().setRequestDeleteRange(delete);
    store.execute(new Call(Call.Method.PUT, put));
    store.execute(new Call(Call.Method.TXN, txn.build()));
    CompactionRequest compaction =
        CompactionRequest.newBuilder().setRevision(store.revision()).build();

    assertThat(EtcdDifferences.concern(new Call(Call.Method.COMPACT, compaction), store))
        .isEqualTo(twice);
  }
}
