package io.quorate.tools.inspect;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.client.ClientException;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethods;
import io.quorate.client.wire.TlsSettings;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.own.Child;
import io.quorate.proto.own.ChildrenRequest;
import io.quorate.proto.own.ChildrenResponse;
import io.quorate.proto.own.HistoryRequest;
import io.quorate.proto.own.HistoryResponse;
import io.quorate.proto.own.KeyChange;
import io.quorate.proto.own.KeySummary;
import io.quorate.proto.own.SearchRequest;
import io.quorate.proto.own.SearchResponse;
import io.quorate.proto.own.TopRequest;
import io.quorate.proto.own.UsageRequest;
import io.quorate.testkit.Scale;
import io.quorate.testkit.StoreFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The service and the ranges must both give the answers of a model. Strings stand for bytes here,
 * one for each character.
 */
@Tag("slow")
class InspectorTest extends StoreFixture {
  private static final String LETTERS = "aAb//\0\u00ff\u00ff\u00c1\u00e1";

  /** The changes of each key, newest first. */
  private final Map<String, List<KeyChange>> model = new TreeMap<>();

  private GrpcChannel channel;
  private Calls calls;
  private long revision;

  @BeforeEach
  void connect() {
    channel =
        GrpcChannel.open(
            new ChannelSettings(
                List.of(Endpoint.parse(endpoint())),
                TlsSettings.DEFAULT,
                Optional.empty(),
                new ChannelSettings.Timeouts(WaitLimit.MAX, WaitLimit.MAX)));
    calls = Calls.on(channel);
    model.clear();
    write(Map.of("first", Optional.of("")));
    compact(revision);
  }

  @AfterEach
  void disconnect() {
    channel.close();
  }

  /** An inspector as users have it, and one whose member lacks the service and takes small txns. */
  private List<Inspector> inspectors() {
    Calls older =
        new Calls() {
          @Override
          public <Q extends MessageLite, A extends MessageLite> A call(
              RpcMethod<Q, A> method, Q request) {
            if (method.name().startsWith("quoratepb.")) {
              throw new ClientException.Refused(EtcdError.Code.UNIMPLEMENTED, "unknown service");
            }
            if (request instanceof TxnRequest txn && txn.getSuccessCount() > 10) {
              EtcdError error = EtcdError.TOO_MANY_OPS;
              throw new ClientException.Refused(error.code(), error.text());
            }
            return calls.call(method, request);
          }
        };
    return List.of(new Inspector(channel), new Inspector(older));
  }

  private static List<KeyChange> withoutTimes(HistoryResponse page) {
    return page.getChangesList().stream()
        .map(c -> c.toBuilder().clearUnixSeconds().build())
        .toList();
  }

  static IntStream seeds() {
    return IntStream.range(0, Scale.of(1, 30));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void answersAsTheModelDoes(int seed) {
    Random random = new Random(seed);
    long begin = revision;
    for (int i = 0; i < 40; i++) {
      Map<String, Optional<String>> changes = new TreeMap<>();
      for (int j = 0; j < 15; j++) {
        boolean isPut = random.nextInt(3) > 0;
        changes.put(word(random, 1, 5), Optional.of(word(random, 0, 9)).filter(any -> isPut));
      }
      write(changes);
    }
    long compacted = compact(begin + 1 + random.nextInt(15));
    for (int i = 0; i < 40; i++) {
      long at = random.nextBoolean() ? 0 : random.nextLong(compacted, revision + 1);
      String prefix = word(random, 0, 2);
      int limit = 1 + random.nextInt(30);
      checkChildren(prefix, word(random, 0, 2), at, limit);
      checkSearch(prefix, word(random, 0, 2), random.nextBoolean(), at, limit);
      checkHistory(word(random, 1, 2), at, compacted, 1 + limit % 4, random.nextBoolean());
    }
  }

  @Test
  void findsADeletionAndAnEarlierGenerationFarBack() {
    long compacted = revision;
    write(Map.of("k", Optional.of("old")));
    write(Map.of("k", Optional.empty()));
    // More revisions than one transaction probes.
    writeOthers(1500);
    write(Map.of("k", Optional.of("new")));
    checkHistory("k", 0, compacted, 100, false);
  }

  @Test
  void reportsADeletionAtTheCompactRevisionUnlessItNeedsRanges() {
    write(Map.of("k", Optional.of("old")));
    write(Map.of("k", Optional.empty()));
    long compacted = compact(revision);
    write(Map.of("k", Optional.of("new")));
    checkHistory("k", 0, compacted, 100, false);
  }

  @Test
  void endsAHistoryFromRangesWhereTheKeyWasAbsentForLong() {
    writeOthers(2200);
    write(Map.of("k", Optional.of("new")));
    for (String key : List.of("k", "never")) {
      HistoryRequest request = HistoryRequest.newBuilder().setKey(bytes(key)).build();
      HistoryResponse page = inspectors().get(1).history(request);
      assertThat(withoutTimes(page)).isEqualTo(changesUpTo(key, 0));
      assertThat(page.getNext()).isZero();
      assertThat(page.getCompactRevision()).as("not why the history ends").isZero();
    }
  }

  /** Writes at once, to share the syncs. */
  private void writeOthers(int revisions) {
    PutRequest other = PutRequest.newBuilder().setKey(bytes("other")).build();
    IntStream.range(0, revisions)
        .mapToObj(i -> channel.call(RpcMethods.PUT, other, any -> any))
        .toList()
        .forEach(put -> put.join());
  }

  @Test
  void refusesWhatARangeRefuses() {
    for (Inspector inspector : inspectors()) {
      for (long at : List.of(revision - 1, revision + 1)) {
        String text = (at < revision ? EtcdError.COMPACTED : EtcdError.FUTURE_REV).text();
        HistoryRequest history =
            HistoryRequest.newBuilder().setKey(bytes("k")).setRevision(at).build();
        assertThatThrownBy(
                () -> inspector.children(ChildrenRequest.newBuilder().setRevision(at).build()))
            .hasMessage(text);
        assertThatThrownBy(
                () -> inspector.search(SearchRequest.newBuilder().setRevision(at).build()))
            .hasMessage(text);
        assertThatThrownBy(() -> inspector.history(history)).hasMessage(text);
      }
      assertThatThrownBy(() -> inspector.history(HistoryRequest.getDefaultInstance()))
          .hasMessage(EtcdError.EMPTY_KEY.text());
    }
  }

  @Test
  void staysWithinThePrefixWhereverAPageBegins() {
    write(Map.of("a", Optional.of(""), "b/1", Optional.of(""), "c", Optional.of("")));
    ChildrenRequest.Builder request = ChildrenRequest.newBuilder().setPrefix(bytes("b/"));
    for (Inspector inspector : inspectors()) {
      for (String from : List.of("\0", "a", "b/", "b/1", "b/2", "b0", "c")) {
        ChildrenResponse page = inspector.children(request.setFrom(bytes(from)).build());
        assertThat(page.getChildrenList()).as(from).hasSize(from.compareTo("b/1") <= 0 ? 1 : 0);
        assertThat(page.getNext()).isEmpty();
      }
    }
  }

  @Test
  void saysThatUsageAndTopNeedTheService() {
    Inspector inspector = inspectors().get(usesEtcd() ? 0 : 1);
    assertThatThrownBy(() -> inspector.usage(UsageRequest.getDefaultInstance()))
        .hasMessage("usage is not available: the member is etcd");
    assertThatThrownBy(() -> inspector.top(TopRequest.getDefaultInstance()))
        .isInstanceOfSatisfying(
            ClientException.Refused.class,
            refused -> assertThat(refused.code()).isEqualTo(EtcdError.Code.UNIMPLEMENTED));
  }

  private void checkChildren(String prefix, String separator, long at, int limit) {
    String between = separator.isEmpty() ? "/" : separator;
    List<Child> expected = new ArrayList<>();
    for (KeySummary key : keys(prefix, at)) {
      int found = text(key.getKey()).indexOf(between, prefix.length());
      Child.Builder child = Child.newBuilder();
      expected.add(
          found < 0
              ? child.setKey(key).build()
              : child.setPrefix(key.getKey().substring(0, found + between.length())).build());
    }
    for (Inspector inspector : inspectors()) {
      ChildrenRequest.Builder request = ChildrenRequest.newBuilder().setPrefix(bytes(prefix));
      request.setSeparator(bytes(separator)).setRevision(at).setLimit(limit);
      List<Child> all = new ArrayList<>();
      do {
        ChildrenResponse page = inspector.children(request.build());
        assertThat(page.getChildrenCount()).isLessThanOrEqualTo(limit);
        assertThat(page.getHeader().getRevision()).isEqualTo(revision);
        for (Child child : page.getChildrenList()) {
          all.add(child.hasKey() ? child.toBuilder().setKey(sized(child.getKey())).build() : child);
        }
        request.setFrom(page.getNext());
      } while (!request.getFrom().isEmpty());
      assertThat(all).as("%s", request).isEqualTo(expected.stream().distinct().toList());
    }
  }

  private void checkSearch(String prefix, String part, boolean ignoresCase, long at, int limit) {
    Pattern pattern =
        Pattern.compile(part, Pattern.LITERAL | (ignoresCase ? Pattern.CASE_INSENSITIVE : 0));
    List<KeySummary> expected =
        keys(prefix, at).stream()
            .filter(key -> pattern.matcher(text(key.getKey())).find(prefix.length()))
            .toList();
    for (Inspector inspector : inspectors()) {
      SearchRequest.Builder request = SearchRequest.newBuilder().setPrefix(bytes(prefix));
      request.setPart(bytes(part)).setIgnoreCase(ignoresCase).setRevision(at).setLimit(limit);
      List<KeySummary> all = new ArrayList<>();
      do {
        SearchResponse page = inspector.search(request.build());
        assertThat(page.getKeysCount()).isLessThanOrEqualTo(limit);
        assertThat(page.getScanned()).isGreaterThanOrEqualTo(page.getKeysCount());
        page.getKeysList().forEach(key -> all.add(sized(key)));
        request.setFrom(page.getNext());
      } while (!request.getFrom().isEmpty());
      assertThat(all).as("%s", request).isEqualTo(expected);
    }
  }

  /** The changes up to {@code at} that outlast a compaction, and deletions since a revision. */
  private List<KeyChange> history(
      String key, long at, long compacted, long deletionsFrom, boolean isKeysOnly) {
    List<KeyChange> expected = new ArrayList<>();
    for (KeyChange change : changesUpTo(key, at)) {
      long written = change.getKv().getModRevision();
      if (!change.getDeleted() || written >= deletionsFrom) {
        KeyValue.Builder pair = change.getKv().toBuilder();
        expected.add(change.toBuilder().setKv(isKeysOnly ? pair.clearValue() : pair).build());
      }
      if (written <= compacted) {
        break;
      }
    }
    return expected;
  }

  private void checkHistory(String key, long at, long compacted, int limit, boolean isKeysOnly) {
    List<Inspector> inspectors = inspectors();
    for (Inspector inspector : inspectors) {
      // A deletion at the compact revision is kept, but no range can read the revision before it.
      boolean hasService = inspector.equals(inspectors.get(0)) && !usesEtcd();
      List<KeyChange> expected =
          history(key, at, compacted, hasService ? compacted : compacted + 1, isKeysOnly);
      HistoryRequest.Builder request = HistoryRequest.newBuilder().setKey(bytes(key));
      request.setRevision(at).setLimit(limit).setKeysOnly(isKeysOnly);
      List<KeyChange> all = new ArrayList<>();
      do {
        HistoryResponse page = inspector.history(request.build());
        assertThat(page.getChangesCount()).isLessThanOrEqualTo(limit);
        assertThat(page.getCompactRevision()).isEqualTo(compacted);
        all.addAll(withoutTimes(page));
        request.setRevision(page.getNext());
      } while (request.getRevision() != 0);
      assertThat(all).as("%s from %s", request, at).isEqualTo(expected);
    }
  }

  /** Fills in the size of the value if it is unknown. */
  private KeySummary sized(KeySummary key) {
    long size = changesUpTo(text(key.getKey()), key.getModRevision()).get(0).getValueBytes();
    KeySummary.Builder timeless = key.toBuilder().clearUnixSeconds();
    return (key.getValueBytes() == -1 ? timeless.setValueBytes(size) : timeless).build();
  }

  private List<KeyChange> changesUpTo(String key, long at) {
    return model.getOrDefault(key, List.of()).stream()
        .filter(change -> at == 0 || change.getKv().getModRevision() <= at)
        .toList();
  }

  private List<KeySummary> keys(String prefix, long at) {
    return model.keySet().stream()
        .filter(key -> key.startsWith(prefix))
        .flatMap(key -> changesUpTo(key, at).stream().limit(1))
        .filter(change -> !change.getDeleted())
        .map(change ->
            KeySummary.newBuilder()
                .setKey(change.getKv().getKey())
                .setCreateRevision(change.getKv().getCreateRevision())
                .setModRevision(change.getKv().getModRevision())
                .setVersion(change.getKv().getVersion())
                .setValueBytes(change.getValueBytes())
                .build())
        .toList();
  }

  /** Puts the keys with a value and deletes the others, in one transaction. */
  private void write(Map<String, Optional<String>> changes) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    changes.forEach((key, value) ->
        txn.addSuccess(
            value.isPresent()
                ? RequestOp.newBuilder()
                    .setRequestPut(
                        PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value.get())))
                : RequestOp.newBuilder()
                    .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)))));
    revision = calls.call(RpcMethods.TXN, txn.build()).getHeader().getRevision();
    changes.forEach(this::remember);
  }

  private void remember(String key, Optional<String> value) {
    List<KeyChange> changes = model.computeIfAbsent(key, any -> new ArrayList<>());
    KeyValue last = changes.isEmpty() ? KeyValue.getDefaultInstance() : changes.get(0).getKv();
    KeyValue.Builder pair = KeyValue.newBuilder().setKey(bytes(key)).setModRevision(revision);
    if (value.isPresent()) {
      pair.setValue(bytes(value.get())).setVersion(last.getVersion() + 1);
      pair.setCreateRevision(last.getVersion() == 0 ? revision : last.getCreateRevision());
      changes.add(
          0, KeyChange.newBuilder().setKv(pair).setValueBytes(value.get().length()).build());
    } else if (last.getVersion() > 0) {
      changes.add(0, KeyChange.newBuilder().setKv(pair).setDeleted(true).build());
    }
  }

  private long compact(long at) {
    calls.call(RpcMethods.COMPACT, CompactionRequest.newBuilder().setRevision(at).build());
    return at;
  }

  private static String word(Random random, int shortest, int longest) {
    StringBuilder word = new StringBuilder();
    for (int left = random.nextInt(shortest, longest + 1); left > 0; left--) {
      word.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
    }
    return word.toString();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFrom(text, ISO_8859_1);
  }

  private static String text(ByteString bytes) {
    return bytes.toString(ISO_8859_1);
  }
}
