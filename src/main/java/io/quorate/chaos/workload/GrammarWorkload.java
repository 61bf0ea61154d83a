package io.quorate.chaos.workload;

import io.quorate.base.EtcdError;
import io.quorate.base.SeededRandom;
import io.quorate.chaos.grammar.Call;
import io.quorate.chaos.grammar.CallClient;
import io.quorate.chaos.grammar.CallResult;
import io.quorate.chaos.grammar.EtcdDifferences;
import io.quorate.chaos.grammar.PossibleStores;
import io.quorate.chaos.grammar.ReferenceStore;
import io.quorate.chaos.grammar.RequestGenerator;
import io.quorate.chaos.grammar.ResultComparison;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.OperationOutcome;
import io.quorate.chaos.history.Reply;
import io.quorate.chaos.history.Request;
import io.quorate.chaos.history.Span;
import io.quorate.chaos.history.Step;
import io.quorate.client.ClientException;
import io.quorate.proto.etcd.HashKVRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The only writer of a cluster. It sends generated calls to one member after the other, and
 * compares each answer with the model. After the first difference it goes on without comparing, so
 * that the harness still sees whether the cluster takes writes.
 */
final class GrammarWorkload implements Workload {
  private static final String PROMISE = "every answer is that of the model";
  private static final int CHANGE_MEMBER_PER_MILLE = 30;

  /** Refusals that depend on the state of a member, and not on keys and leases. */
  private static final List<EtcdError> TRANSIENT =
      List.of(
          EtcdError.NO_SPACE,
          EtcdError.REQUEST_TOO_MANY_REQUESTS,
          EtcdError.NOT_LEADER,
          EtcdError.INVALID_AUTH_TOKEN,
          EtcdError.AUTH_OLD_REVISION);

  private final Map<String, CallClient> clients;
  private final List<String> members;
  private final HistoryRecorder recorder;
  private final ResultComparison answers;
  private final PossibleStores possible;
  private final RequestGenerator generator;
  private final SeededRandom random;
  private volatile @Nullable String difference;
  private long compared;

  /** The member that gave the last answer, and so has applied all earlier writes; else null. */
  private @Nullable String current;

  GrammarWorkload(
      Map<String, CallClient> clients,
      ResultComparison answers,
      long seed,
      HistoryRecorder recorder) {
    this.clients = clients;
    this.members = List.copyOf(clients.keySet());
    this.recorder = recorder;
    this.answers = answers;
    this.possible = new PossibleStores(answers);
    this.generator = new RequestGenerator(seed);
    this.random = new SeededRandom(~seed);
  }

  @Override
  public void step() throws InterruptedException {
    String member = current;
    if (member == null || random.chance(CHANGE_MEMBER_PER_MILLE)) {
      // A linearizable read first, since several calls read whatever the member has applied.
      String other = members.get(random.nextInt(members.size()));
      current = send(other, Call.READ_ALL) ? other : null;
      return;
    }
    List<ReferenceStore> stores = possible.stores();
    Call call = generator.next(stores.get(0).revision(), stores.get(0).compacted());
    if (answers == ResultComparison.EXACT
        || stores.stream().noneMatch(store -> EtcdDifferences.concern(call, store))) {
      current = send(member, call) ? member : null;
    }
  }

  /** Returns the first difference from the model, if there was one. Thread-safe. */
  Optional<String> difference() {
    return Optional.ofNullable(difference);
  }

  /** Compares the keys and the history of each member, and records how much was compared. */
  void finish() throws IOException, InterruptedException {
    Call hash = new Call(Call.Method.HASH_KV, HashKVRequest.getDefaultInstance());
    boolean hashes =
        answers == ResultComparison.EXACT
            || !EtcdDifferences.concern(hash, possible.stores().get(0));
    for (String member : members) {
      sendFinal(member, Call.READ_ALL);
      if (hashes) {
        sendFinal(member, hash);
      }
    }
    recorder.record(new Fact.Checked(recorder.now(), "", PROMISE, compared, ""));
  }

  private void sendFinal(String member, Call call) throws IOException, InterruptedException {
    FinalReads.repeat(() -> {
      if (!send(member, call)) {
        throw new IOException("no answer to the final read of " + member);
      }
      return call;
    });
  }

  /** Returns whether the member has answered. */
  private boolean send(String member, Call call) throws InterruptedException {
    long begin = recorder.now();
    CallResult answer;
    try {
      answer = Objects.requireNonNull(clients.get(member)).send(call);
    } catch (ClientException e) {
      boolean isUnknown = e instanceof ClientException.Ambiguous && call.method().mayWrite();
      if (isUnknown && difference == null) {
        possible.unanswered(call);
      }
      OperationOutcome outcome = isUnknown ? OperationOutcome.UNKNOWN : OperationOutcome.REFUSED;
      record(member, begin, call, outcome, RecordingClient.describe(e));
      return false;
    }
    if (isTransient(answer)) {
      record(member, begin, call, OperationOutcome.REFUSED, answer.toString());
      return false;
    }
    compare(member, call, answer);
    // An invalid request is refused by any member, and says nothing about the cluster.
    if (answer instanceof CallResult.Response) {
      record(member, begin, call, OperationOutcome.DONE, "");
    }
    return true;
  }

  private void compare(String member, Call call, CallResult answer) {
    if (difference != null) {
      return;
    }
    compared++;
    String found = possible.answered(call, answer).orElse(null);
    if (found != null) {
      recorder.record(new Fact.Checked(recorder.now(), member, PROMISE, compared, found));
      difference = found;
    }
  }

  private static boolean isTransient(CallResult answer) {
    String text =
        switch (answer) {
          case CallResult.Refusal refusal -> refusal.text();
          case CallResult.Response response ->
              response.message() instanceof WatchResponse watch ? watch.getCancelReason() : "";
        };
    return TRANSIENT.stream().map(EtcdError::text).anyMatch(text::endsWith);
  }

  private void record(
      String member, long begin, Call call, OperationOutcome outcome, String error) {
    Request request =
        Request.of(new Step.Generated(call.method().name(), call.method().mayWrite()));
    Reply reply = new Reply(possible.stores().get(0).revision(), true, List.of());
    recorder.record(
        new Fact.Operation(
            GrammarClients.NAME + "-0",
            member,
            new Span(begin, recorder.now()),
            request,
            outcome,
            outcome == OperationOutcome.DONE ? Optional.of(reply) : Optional.empty(),
            error));
  }
}
