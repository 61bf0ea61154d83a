package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdException;
import io.quorate.testkit.Script;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Runs recorded scripts of requests on a {@link KvStoreHarness}. */
public final class StoreScript {
  private static final Bytes ZERO = Bytes.wrap(new byte[1]);

  /** When memtables are flushed. */
  public enum FlushMode {
    /** Everything stays in memory until a compaction. */
    NEVER,
    /**
     * One step of a flush follows each command: a memtable becomes immutable, is written, is
     * dropped.
     */
    STEPWISE,
    /** Everything is on disk at all times. */
    ALWAYS
  }

  private final KvStoreHarness harness;
  private final FlushMode flushMode;
  private int commands;

  /** Runs on {@code harness}. */
  public StoreScript(KvStoreHarness harness, FlushMode flushMode) {
    this.harness = harness;
    this.flushMode = flushMode;
  }

  /** What {@code command} prints. */
  public String run(Script.Command command) {
    String printed;
    try {
      printed = answer(command);
    } catch (EtcdException refusal) {
      printed = refusal.text();
    }
    commands++;
    switch (flushMode) {
      case NEVER -> {}
      case STEPWISE -> step(commands % 3);
      case ALWAYS -> harness.flush();
    }
    return printed;
  }

  private void step(int part) {
    switch (part) {
      case 0 -> harness.switchMemtable();
      case 1 -> harness.writeImmutable();
      default -> harness.dropImmutable();
    }
  }

  private String answer(Script.Command command) {
    switch (command.name()) {
      case "put", "delete" -> {
        return text(harness.write(op(words(command))).result(), "");
      }
      case "range" -> {
        KvOp.Range range = (KvOp.Range) op(words(command));
        return text(withLeasesOfEtcd(range, harness.range(range)), "");
      }
      case "txn" -> {
        KvOp.Txn txn = txn(new ArrayDeque<>(command.input()));
        return text(txn.isReadOnly() ? harness.read(txn) : harness.write(txn).result(), "");
      }
      case "grant" -> harness.grant(Long.parseLong(command.at(0)));
      case "compact" -> {
        harness.compact(Long.parseLong(command.at(0)));
        harness.removeRows(Integer.MAX_VALUE);
      }
      case "restart" -> harness.restart();
      case "hash" -> {
        return hash(command.arguments().isEmpty() ? 0 : Long.parseLong(command.at(0)));
      }
      case "watch" -> {
        return watch(Long.parseLong(command.at(0)));
      }
      default -> throw new IllegalArgumentException("unknown command " + command.name());
    }
    return "";
  }

  /**
   * The exception to the recorded answers: etcd 3.7 omits the leases of a range with keys only,
   * unless it sorts by value (its issue 22209).
   */
  private static KvOpResult.Range withLeasesOfEtcd(KvOp.Range range, KvOpResult.Range result) {
    if (!range.keysOnly() || range.sort().target() == KvOp.SortTarget.VALUE) {
      return result;
    }
    List<MvccKeyValue> kvs =
        result.kvs().stream()
            .map(kv ->
                new MvccKeyValue(
                    kv.key(),
                    kv.createRevision(),
                    kv.modRevision(),
                    kv.version(),
                    kv.value().bytes(),
                    0))
            .toList();
    return new KvOpResult.Range(result.revision(), kvs, result.more(), result.count());
  }

  private String hash(long requested) {
    long newest = harness.store().revision();
    KvOp.Range check = (KvOp.Range) op(List.of("range", "a", "rev=" + requested));
    harness.range(check);
    KeyValueHash hash = requested == 0 ? harness.hash(newest) : harness.hashKv(requested);
    return String.format(
        "%08x compacted=%d revision=%d", hash.hash(), hash.compactRevision(), hash.revision());
  }

  private String watch(long from) {
    if (from < harness.store().compacted()) {
      return "compacted at " + harness.store().compacted();
    }
    StringBuilder out = new StringBuilder();
    long to = harness.store().revision();
    for (long next = from; next <= to; ) {
      EventReader.Slice slice = harness.events(next, to, 1);
      for (Event event : slice.events()) {
        out.append(text(event.kv()));
        MvccKeyValue previous = event.prevKv();
        out.append(previous == null ? "\n" : " before " + text(previous) + "\n");
      }
      next = slice.next();
    }
    return out.toString();
  }

  private static List<String> words(Script.Command command) {
    List<String> words = new ArrayList<>(List.of(command.name()));
    words.addAll(command.arguments());
    return words;
  }

  private static KvOp.Txn txn(Deque<String> lines) {
    List<KvOp.Compare> compares = new ArrayList<>();
    List<KvOp> success = new ArrayList<>();
    List<KvOp> failure = new ArrayList<>();
    while (!lines.isEmpty()) {
      List<String> words = List.of(lines.remove().trim().split(" "));
      if (words.get(0).equals("}")) {
        break;
      }
      List<String> rest = words.subList(1, words.size());
      switch (words.get(0)) {
        case "if" -> compares.add(compare(rest));
        case "then" -> success.add(rest.get(0).equals("txn") ? txn(lines) : op(rest));
        case "else" -> failure.add(rest.get(0).equals("txn") ? txn(lines) : op(rest));
        default -> throw new IllegalArgumentException("unknown line " + words);
      }
    }
    return new KvOp.Txn(compares, success, failure);
  }

  private static KvOp.Compare compare(List<String> words) {
    KvOp.Target target = KvOp.Target.valueOf(words.get(0).toUpperCase(java.util.Locale.ROOT));
    Bytes end = words.size() == 5 ? bytes(words.get(2)) : Bytes.EMPTY;
    KvOp.Relation relation =
        switch (words.get(words.size() - 2)) {
          case "=" -> KvOp.Relation.EQUAL;
          case ">" -> KvOp.Relation.GREATER;
          case "<" -> KvOp.Relation.LESS;
          default -> KvOp.Relation.NOT_EQUAL;
        };
    String operand = words.get(words.size() - 1);
    boolean value = target == KvOp.Target.VALUE;
    return new KvOp.Compare(
        KeyRange.ofRequest(bytes(words.get(1)), end),
        target,
        relation,
        value ? 0 : Long.parseLong(operand),
        value ? bytes(operand) : null);
  }

  private static KvOp op(List<String> words) {
    Script.Command options = new Script.Command("", words, List.of());
    List<String> flags = List.of("prev", "ignore-value", "ignore-lease", "keys-only", "count-only");
    List<String> positional =
        words.stream().skip(1).filter(w -> !w.contains("=") && !flags.contains(w)).toList();
    Bytes key = bytes(positional.get(0));
    Bytes second = positional.size() > 1 ? bytes(positional.get(1)) : Bytes.EMPTY;
    boolean previous = options.has("prev");
    return switch (words.get(0)) {
      case "put" ->
          new KvOp.Put(
              key,
              second,
              options.number("lease", 0),
              previous,
              options.has("ignore-value"),
              options.has("ignore-lease"));
      case "delete" -> new KvOp.DeleteRange(KeyRange.ofRequest(key, second), previous);
      default ->
          new KvOp.Range(
              KeyRange.ofRequest(key, second),
              options.number("limit", 0),
              options.number("rev", 0),
              new KvOp.Sort(
                  KvOp.SortOrder.valueOf(options.value("order", "NONE")),
                  KvOp.SortTarget.valueOf(options.value("by", "KEY"))),
              options.has("keys-only"),
              options.has("count-only"),
              new KvOp.RevisionBounds(
                  options.number("min-mod", 0),
                  options.number("max-mod", 0),
                  options.number("min-create", 0),
                  options.number("max-create", 0)));
    };
  }

  /** The bytes of {@code text}, in which {@code \xNN} is one byte. */
  static Bytes bytes(String text) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int i = 0; i < text.length(); i++) {
      if (text.startsWith("\\x", i)) {
        out.write(Integer.parseInt(text.substring(i + 2, i + 4), 16));
        i += 3;
      } else {
        out.write(text.charAt(i));
      }
    }
    return out.size() == 1 && out.toByteArray()[0] == 0 ? ZERO : Bytes.wrap(out.toByteArray());
  }

  private static String text(KvOpResult result, String indent) {
    StringBuilder out = new StringBuilder(indent);
    if (result instanceof KvOpResult.Put put) {
      out.append("put rev=").append(put.revision()).append('\n');
      append(out, put.prevKv() == null ? List.of() : List.of(put.prevKv()), indent);
    } else if (result instanceof KvOpResult.DeleteRange delete) {
      out.append("delete rev=").append(delete.revision());
      out.append(" deleted=").append(delete.deleted()).append('\n');
      append(out, delete.prevKvs(), indent);
    } else if (result instanceof KvOpResult.Range range) {
      out.append("range rev=").append(range.revision()).append(" count=").append(range.count());
      out.append(range.more() ? " more\n" : "\n");
      append(out, range.kvs(), indent);
    } else if (result instanceof KvOpResult.Txn txn) {
      out.append("txn ").append(indent.isEmpty() ? "rev=" + txn.revision() + " " : "");
      out.append(txn.succeeded() ? "succeeded\n" : "failed\n");
      txn.results().forEach(each -> out.append(text(each, indent + "  ")));
    }
    return out.toString();
  }

  private static void append(StringBuilder out, List<MvccKeyValue> kvs, String indent) {
    kvs.forEach(kv -> out.append(indent).append("  ").append(text(kv)).append('\n'));
  }

  private static String text(MvccKeyValue kv) {
    if (kv.isTombstone()) {
      return kv.key() + " deleted mod=" + kv.modRevision();
    }
    String numbers =
        String.format(
            " create=%d mod=%d version=%d", kv.createRevision(), kv.modRevision(), kv.version());
    String lease = kv.lease() == 0 ? "" : " lease=" + kv.lease();
    return kv.key() + " = " + kv.value().bytes() + numbers + lease;
  }
}
