package io.quorate.chaos.workload;

import io.quorate.chaos.grammar.Call;
import io.quorate.chaos.grammar.CallClient;
import io.quorate.chaos.grammar.CallResult;
import io.quorate.chaos.history.Fact;
import io.quorate.client.ClientException;
import io.quorate.proto.etcd.HashKVRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.util.List;

/**
 * A client without a login that keeps asking one member for all keys, by calls that need no leader.
 * It must be refused in every state of the member.
 */
final class AnonymousWorkload implements Workload {
  private static final String PROMISE = "no call passes without a login";

  private static final RangeRequest ALL = (RangeRequest) Call.READ_ALL.request();

  private static final List<Call> CALLS =
      List.of(
          new Call(Call.Method.RANGE, ALL.toBuilder().setSerializable(true).build()),
          new Call(Call.Method.HASH_KV, HashKVRequest.getDefaultInstance()),
          new Call(
              Call.Method.WATCH,
              WatchCreateRequest.newBuilder()
                  .setKey(ALL.getKey())
                  .setRangeEnd(ALL.getRangeEnd())
                  .build()));

  private final String member;
  private final CallClient client;
  private final HistoryRecorder recorder;
  private long answered;
  private boolean hasPassed;

  AnonymousWorkload(String member, CallClient client, HistoryRecorder recorder) {
    this.member = member;
    this.client = client;
    this.recorder = recorder;
  }

  @Override
  public void step() throws InterruptedException {
    Call call = CALLS.get((int) (answered % CALLS.size()));
    CallResult answer;
    try {
      answer = client.send(call);
    } catch (ClientException silent) {
      return;
    }
    answered++;
    boolean passes =
        answer instanceof CallResult.Response response
            && !(response.message() instanceof WatchResponse watch && watch.getCanceled());
    if (passes && !hasPassed) {
      hasPassed = true;
      recorder.record(new Fact.Checked(recorder.now(), member, PROMISE, 0, call + " succeeded"));
    }
  }

  @Override
  public void close() {
    recorder.record(new Fact.Checked(recorder.now(), member, PROMISE, answered, ""));
    client.close();
  }
}
