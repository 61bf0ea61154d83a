package io.quorate.server.api.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.typesafe.config.ConfigFactory;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.net.grpc.GrpcLimits;
import io.quorate.net.grpc.HttpRoutes;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.TestCall;
import io.quorate.net.grpc.TestServer;
import io.quorate.node.Node;
import io.quorate.node.SingleNode;
import io.quorate.proto.etcd.KV;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeRequest.SortOrder;
import io.quorate.proto.etcd.RangeRequest.SortTarget;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RangeStreamResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.server.api.TestClients;
import io.quorate.testkit.Stages;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A range with keys only has the pairs of the same range with values, in the same order and with
 * their leases. Only the values are missing.
 */
class KeysOnlyRangeTest {
  /** More than the first message of a RangeStream holds. */
  private static final int KEYS = 25;

  private static final long LEASE = 7;
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  @TempDir static Path dir;
  private static Node node;
  private static TestServer server;
  private static ManagedChannel channel;

  /** The ways in which a range is answered. */
  private enum Call {
    RANGE {
      @Override
      List<KeyValue> pairs(RangeRequest request) throws InvalidProtocolBufferException {
        return RangeResponse.parseFrom(call("Range", request).only()).getKvsList();
      }
    },
    RANGE_STREAM {
      @Override
      List<KeyValue> pairs(RangeRequest request) throws InvalidProtocolBufferException {
        TestCall call = call("RangeStream", request).read(KEYS);
        assertThat(call.status().getCode()).isEqualTo(Status.Code.OK);
        List<KeyValue> pairs = new ArrayList<>();
        for (byte[] message : call.messages()) {
          pairs.addAll(RangeStreamResponse.parseFrom(message).getRangeResponse().getKvsList());
        }
        return pairs;
      }
    },
    READ_ONLY_TXN {
      @Override
      List<KeyValue> pairs(RangeRequest request) throws InvalidProtocolBufferException {
        return last(TxnRequest.newBuilder(), request);
      }
    },
    WRITING_TXN {
      @Override
      List<KeyValue> pairs(RangeRequest request) throws InvalidProtocolBufferException {
        PutRequest other = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
        RequestOp write = RequestOp.newBuilder().setRequestPut(other).build();
        return last(TxnRequest.newBuilder().addSuccess(write), request);
      }
    };

    abstract List<KeyValue> pairs(RangeRequest request) throws InvalidProtocolBufferException;

    private static List<KeyValue> last(TxnRequest.Builder txn, RangeRequest request)
        throws InvalidProtocolBufferException {
      txn.addSuccess(RequestOp.newBuilder().setRequestRange(request));
      TxnResponse response = TxnResponse.parseFrom(call("Txn", txn.build()).only());
      return response
          .getResponses(response.getResponsesCount() - 1)
          .getResponseRange()
          .getKvsList();
    }
  }

  @BeforeAll
  static void start() throws Exception {
    node = Node.start(SingleNode.settings(dir), ConfigFactory.defaultOverrides());
    MethodTable.Builder table = MethodTable.builder();
    KvService.addTo(table, new KvService.Shared(node, TestClients.withoutUsers(), 128, 2 << 20));
    server = new TestServer(table.build(), HttpRoutes.NONE, GrpcLimits.defaults());
    channel = server.channel();
    await().until(node.state()::isLeader);
    Stages.get(node.requests().propose(new StateMachineCommand.LeaseGrant(LEASE, 1000)));
    for (int i = 0; i < KEYS; i++) {
      PutRequest put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8(String.format("k%02d", i)))
              .setValue(ByteString.copyFromUtf8(String.format("%02d", i * 7 % KEYS)))
              .setLease(i % 3 == 0 ? 0 : LEASE)
              .build();
      assertThat(call("Put", put).status().isOk()).isTrue();
      if (i == KEYS / 2) {
        Stages.get(node.maintenance().checkpoint());
      }
    }
  }

  @AfterAll
  static void stop() {
    server.close();
    node.stop().toCompletableFuture().join();
  }

  private static TestCall call(String method, MessageLite request) {
    return TestCall.unary(channel, KV.name + "/" + method, request.toByteArray());
  }

  private static List<RangeRequest> requests(Call call) {
    ByteString from = ByteString.copyFromUtf8("k");
    List<RangeRequest> requests = new ArrayList<>();
    requests.add(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k01")).build());
    for (SortTarget target :
        List.of(
            SortTarget.KEY,
            SortTarget.VALUE,
            SortTarget.VERSION,
            SortTarget.CREATE,
            SortTarget.MOD)) {
      for (SortOrder order : List.of(SortOrder.NONE, SortOrder.ASCEND, SortOrder.DESCEND)) {
        if (call == Call.RANGE_STREAM && order != SortOrder.NONE) {
          continue;
        }
        for (long limit : new long[] {0, 5, 12}) {
          requests.add(
              RangeRequest.newBuilder()
                  .setKey(from)
                  .setRangeEnd(ALL)
                  .setSortTarget(target)
                  .setSortOrder(order)
                  .setLimit(limit)
                  .build());
        }
      }
    }
    return requests;
  }

  @ParameterizedTest
  @EnumSource(Call.class)
  void onlyTheValuesAreMissing(Call call) throws Exception {
    for (RangeRequest request : requests(call)) {
      List<KeyValue> expected = new ArrayList<>();
      for (KeyValue pair : call.pairs(request)) {
        expected.add(pair.toBuilder().clearValue().build());
      }
      assertThat(expected).extracting(KeyValue::getLease).contains(LEASE);
      assertThat(call.pairs(request.toBuilder().setKeysOnly(true).build()))
          .as("%s", request)
          .isEqualTo(expected);
    }
  }
}
