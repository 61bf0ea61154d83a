package io.quorate.simulator.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.chaos.grammar.Call;
import io.quorate.chaos.grammar.CallResult;
import io.quorate.chaos.grammar.ReferenceStore;
import io.quorate.chaos.grammar.ResultComparison;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.CommandCodec;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.CompactionResponse;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseRevokeResponse;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.server.api.kv.KvMessages;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.SimRequest;
import io.quorate.simulator.SimStats;
import io.quorate.simulator.SwarmConfig;
import io.quorate.simulator.Workload;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the log must do. The members decide only the order of the proposals; the {@link
 * ReferenceStore} and the {@link RightsModel} decide their answers, their events, and what a read
 * finds at each index.
 */
public final class SimModel {
  /** The lowest key, and the end of a range with all keys. */
  public static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /**
   * What a proposal must do.
   *
   * @param call what the reference store has executed; null if it was not asked
   * @param answers the permitted answers; empty for a success without a call
   * @param revision the revision that it creates, or 0
   */
  record Effect(
      SimRequest.Proposal proposal,
      @Nullable Call call,
      List<CallResult> answers,
      long revision,
      List<EventHistory.Change> changes) {
    boolean isRefused() {
      return !answers.isEmpty() && answers.get(0) instanceof CallResult.Refusal;
    }
  }

  private final SimStats stats;
  private final long ttlMinSeconds;
  private final @Nullable RightsModel rights;
  private final EventHistory history = new EventHistory();
  private final Map<Long, SimRequest.Proposal> proposals = new HashMap<>();
  private final Map<Long, Effect> effects = new HashMap<>();
  private final Set<Alarm> alarms = new HashSet<>();
  private final UndoModel undo = new UndoModel();
  private final ModelStates states = new ModelStates();

  SimModel(SimStats stats, SwarmConfig swarm) {
    this.stats = stats;
    this.ttlMinSeconds = swarm.leaseLimits().minTtlSeconds();
    this.rights = swarm.workload == Workload.API ? new RightsModel(this::keysOfLease) : null;
  }

  public static CallResult refusal(EtcdException error) {
    return new CallResult.Refusal(error.code(), error.text());
  }

  public static ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  public UndoModel undo() {
    return undo;
  }

  public EventHistory history() {
    return history;
  }

  /** The newest revision that any member has applied. */
  public long revision() {
    return states.newest().revision();
  }

  /** The revision of the newest compaction, or -1. */
  public long compacted() {
    return states.newest().compacted();
  }

  /** The newest pairs whose keys begin with {@code prefix}. */
  public List<KeyValue> pairs(String prefix) {
    ByteString first = ByteString.copyFromUtf8(prefix);
    ByteString end = first.concat(ByteString.copyFrom(new byte[] {-1}));
    Message request =
        RangeRequest.newBuilder().setKey(first.isEmpty() ? ZERO : first).setRangeEnd(end).build();
    return ((RangeResponse) ask(new Call(Call.Method.RANGE, request))).getKvsList();
  }

  /** Whether the proposal {@code id}, which is applied, created {@code revision}. */
  public boolean made(long id, long revision) {
    return effects.get(id).revision() == revision;
  }

  /** A member proposes {@code proposal}, which may never be committed. */
  public void proposed(long id, SimRequest.Proposal proposal) {
    proposals.put(id, proposal);
  }

  /** A member writes a command to its log; it is a member's own if no client has proposed it. */
  void logged(Bytes data) {
    if (CommandCodec.proposalId(data) == 0) {
      // The leader's time, which nobody has proposed.
      return;
    }
    proposals.computeIfAbsent(
        CommandCodec.proposalId(data),
        id -> {
          CommandCodec.DecodedCommand own = CommandCodec.decode(data);
          return SimRequest.Proposal.of(own.command(), own.client());
        });
  }

  boolean isCommand(long id) {
    return proposals.containsKey(id);
  }

  /** The proposal of {@code outcome} is the next one in the log. */
  Effect apply(StateMachine.Applied outcome) {
    SimRequest.Proposal proposal = proposals.get(outcome.proposalId());
    if (proposal.command() instanceof StateMachineCommand.ChangeAlarm change) {
      if (change.raise()) {
        alarms.add(change.alarm());
      } else {
        alarms.remove(change.alarm());
      }
    }
    Effect effect =
        isRefusedByAlarm(outcome.error())
            ? new Effect(proposal, null, List.of(refusal(outcome.error())), 0, List.of())
            : execute(outcome.index(), proposal);
    effects.put(outcome.proposalId(), effect);
    return effect;
  }

  /** While an alarm is raised, any command may be refused with its error. */
  private boolean isRefusedByAlarm(@Nullable EtcdException error) {
    return error != null
        && alarms.stream()
            .map(alarm ->
                alarm.type() == Alarm.Type.NOSPACE ? EtcdError.NO_SPACE : EtcdError.CORRUPT)
            .anyMatch(expected -> expected.text().equals(error.text()));
  }

  private Effect execute(long index, SimRequest.Proposal proposal) {
    try {
      if (rights != null) {
        rights.apply(proposal);
      }
    } catch (EtcdException forbidden) {
      stats.count(SimFault.FORBIDDEN_REQUEST);
      return new Effect(proposal, null, List.of(refusal(forbidden)), 0, List.of());
    }
    Call call = proposal.call() == null ? call(proposal.command()) : proposal.call();
    if (call == null) {
      return new Effect(proposal, null, List.of(), 0, List.of());
    }
    long before = revision();
    List<CallResult> answers = states.execute(index, call);
    history.compacted(compacted());
    if (revision() == before) {
      return new Effect(proposal, call, answers, 0, List.of());
    }
    List<EventHistory.Change> changes = newestChanges();
    if (changes.stream().map(change -> change.kv().key()).distinct().count() < changes.size()) {
      stats.count(SimFault.KEY_WRITTEN_TWICE);
    }
    history.add(revision(), changes);
    changes.forEach(change -> undo.add(change.kv()));
    return new Effect(proposal, call, answers, revision(), changes);
  }

  /** The call that does what {@code command} does; null if it changes neither keys nor leases. */
  private @Nullable Call call(StateMachineCommand command) {
    if (command instanceof StateMachineCommand.Compact compact) {
      return new Call(
          Call.Method.COMPACT,
          CompactionRequest.newBuilder().setRevision(compact.revision()).build());
    }
    if (command instanceof StateMachineCommand.LeaseGrant grant) {
      long ttl = Math.max(grant.ttl(), ttlMinSeconds);
      return new Call(
          Call.Method.LEASE_GRANT,
          LeaseGrantRequest.newBuilder().setID(grant.id()).setTTL(ttl).build());
    }
    if (command instanceof StateMachineCommand.LeaseRevoke revoke) {
      return new Call(
          Call.Method.LEASE_REVOKE, LeaseRevokeRequest.newBuilder().setID(revoke.id()).build());
    }
    return null;
  }

  private List<EventHistory.Change> newestChanges() {
    WatchCreateRequest watch =
        WatchCreateRequest.newBuilder()
            .setKey(ZERO)
            .setRangeEnd(ZERO)
            .setStartRevision(revision())
            .setPrevKv(true)
            .build();
    WatchResponse response = (WatchResponse) ask(new Call(Call.Method.WATCH, watch));
    return response.getEventsList().stream().map(EventHistory.Change::of).toList();
  }

  private List<Bytes> keysOfLease(long lease) {
    Message request = LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
    Message response = ask(new Call(Call.Method.LEASE_TIME_TO_LIVE, request));
    return ((LeaseTimeToLiveResponse) response)
        .getKeysList().stream().map(EventHistory::bytes).toList();
  }

  private Message ask(Call call) {
    return ((CallResult.Response) states.newest().execute(call).get(0)).message();
  }

  // --- checks ----------------------------------------------------------------------------------

  /** Checks what the proposer of an applied entry tells its client. */
  public void checkAnswer(StateMachine.Applied outcome) {
    Effect effect = effects.get(outcome.proposalId());
    checkRefusal(effect, outcome);
    if (effect.call() != null && outcome.response() != null) {
      Message response = message(effect.call(), outcome.response());
      check(effect.call(), effect.answers(), new CallResult.Response(response));
    }
  }

  /** Checks whether, and why, a member has refused an entry. */
  void checkRefusal(Effect effect, StateMachine.Applied outcome) {
    stats.checks++;
    CallResult expected = effect.isRefused() ? effect.answers().get(0) : null;
    CallResult actual = outcome.error() == null ? null : refusal(outcome.error());
    if (expected == null ? actual != null : !expected.equals(actual)) {
      throw new AssertionError(
          "entry %d has the error %s, the model %s:%n%s"
              .formatted(outcome.index(), actual, expected, effect.proposal().describe()));
    }
  }

  /** The response to {@code call} as a client reads it. */
  public static Message message(Call call, CommandResponse response) {
    if (response instanceof CommandResponse.Written written) {
      return KvMessages.encode(written.result());
    }
    if (response instanceof CommandResponse.Granted granted) {
      return LeaseGrantResponse.newBuilder()
          .setHeader(header(granted.revision()))
          .setID(granted.id())
          .setTTL(granted.ttl())
          .build();
    }
    ResponseHeader header = header(((CommandResponse.Done) response).revision());
    return call.method() == Call.Method.COMPACT
        ? CompactionResponse.newBuilder().setHeader(header).build()
        : LeaseRevokeResponse.newBuilder().setHeader(header).build();
  }

  /** Checks a read of a member that has applied the log up to {@code index}. */
  public void checkRead(long index, Call call, CallResult actual) {
    check(call, states.at(index).execute(call), actual);
  }

  /** Checks a request that was refused before it met a store. */
  public void checkInvalid(Call call, EtcdException error) {
    check(call, new ReferenceStore().execute(call), refusal(error));
  }

  private void check(Call call, List<CallResult> allowed, CallResult actual) {
    stats.checks++;
    if (!allowed.contains(actual) && !ResultComparison.EXACT.match(call, allowed, actual)) {
      throw new AssertionError(
          "the answer to %s differs from the model:%n%s"
              .formatted(
                  call.method(), ResultComparison.EXACT.describeDifference(call, allowed, actual)));
    }
  }
}
