package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.base.Encryption;
import io.quorate.base.EtcdError;
import io.quorate.base.KubernetesKeys;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the objects that kube-apiserver may no longer be able to decrypt. One of them fails every
 * list of its resource. The configuration of kube-apiserver is not in the store, so the live
 * objects tell which providers and keys it has. No encryption counts as a provider, {@code
 * identity}, which can be removed like any other. For one thread; blocks.
 */
final class EncryptionCheck {
  /** The most verdicts that are remembered, and the most resources that are searched for one. */
  private static final int RESOURCES_MAX = 10_000;

  /** What live objects say about an encryption. */
  private enum Use {
    USED,
    REPLACED,
    UNKNOWN
  }

  private record Question(String root, String resource, Optional<Encryption> encryption) {}

  private final Selection selection;
  private final KeyState live;
  private final Consumer<String> warnings;
  private final Map<Question, Use> answers = new HashMap<>();
  private @Nullable List<String> roots;

  EncryptionCheck(Selection selection, KeyState live, Consumer<String> warnings) {
    this.selection = selection;
    this.live = live;
    this.warnings = warnings;
  }

  /** Whether {@code past} is an object whose encryption the live objects have left behind. */
  boolean isRetired(KeyValue past) {
    return roots().stream()
        .flatMap(root -> ObjectKey.of(root, past.key()).stream())
        .map(path -> new Question(path.root(), path.resource(), Encryption.of(past.value())))
        .anyMatch(question -> answer(question) == Use.REPLACED);
  }

  private List<String> roots() {
    if (roots == null) {
      List<String> given = selection.parts().stream().flatMap(it -> it.root().stream()).toList();
      roots = given.isEmpty() ? List.of(findRoot()) : given.stream().distinct().toList();
    }
    return roots;
  }

  private String findRoot() {
    String scope = selection.scope().prefix().utf8() + "/";
    return IntStream.range(0, scope.startsWith(KubernetesKeys.ROOT) ? 0 : scope.length())
        .filter(end -> scope.charAt(end) == '/')
        .limit(KubernetesKeys.ROOT_PARTS_MAX + 1)
        .mapToObj(end -> scope.substring(0, end + 1))
        .filter(this::isRoot)
        .findFirst()
        .orElse(KubernetesKeys.ROOT);
  }

  private boolean isRoot(String prefix) {
    try {
      return live.get(KubernetesKeys.markerOf(Bytes.utf8(prefix))).isPresent();
    } catch (ClientException.Refused e) {
      throwUnlessDenied(e);
      return false;
    }
  }

  private static void throwUnlessDenied(ClientException.Refused refusal) {
    if (refusal.code() != EtcdError.Code.PERMISSION_DENIED) {
      throw refusal;
    }
  }

  private Use answer(Question question) {
    if (answers.size() >= RESOURCES_MAX) {
      answers.clear();
    }
    return answers.computeIfAbsent(question, this::ask);
  }

  private Use ask(Question question) {
    try {
      Use own = useIn(prefixOf(question.root(), question.resource()), question.encryption());
      return own == Use.UNKNOWN ? useElsewhere(question) : own;
    } catch (ClientException.Refused e) {
      throwUnlessDenied(e);
      if (question.encryption().isPresent()) {
        warnings.accept(
            "permission to read the other objects is denied, so check that kube-apiserver still has"
                + " the keys that encrypted these");
      }
      return Use.UNKNOWN;
    }
  }

  private static Interval prefixOf(String root, String resource) {
    return Interval.prefix(root + resource + "/");
  }

  /** Usually ends at the first object. */
  private Use useIn(Interval resource, Optional<Encryption> encryption) {
    Use use = Use.UNKNOWN;
    try (Stream<KeyValue> all = live.read(resource, Range.Parts.ALL)) {
      for (Iterator<KeyValue> rest = all.iterator(); use != Use.USED && rest.hasNext(); ) {
        KeyValue object = rest.next();
        if (object.version() != KeyState.LOST) {
          use = Encryption.of(object.value()).equals(encryption) ? Use.USED : Use.REPLACED;
        }
      }
    }
    return use;
  }

  /**
   * For a resource without objects. Most clusters encrypt only some resources, so one that begins
   * with a plain object says nothing about a key.
   */
  private Use useElsewhere(Question question) {
    Use use = Use.UNKNOWN;
    Interval all = Interval.prefix(question.root());
    Optional<KeyValue> next = first(all);
    for (int seen = 0; next.isPresent() && use != Use.USED && seen < RESOURCES_MAX; seen++) {
      KeyValue object = next.get();
      Bytes after = object.key().concat(Bytes.wrap(new byte[1]));
      ObjectKey path = ObjectKey.of(question.root(), object.key()).orElse(null);
      if (path != null) {
        Interval resource = prefixOf(path.root(), path.resource());
        if (question.encryption().isEmpty() || Encryption.of(object.value()).isPresent()) {
          Use there = useIn(resource, question.encryption());
          use = there == Use.UNKNOWN ? use : there;
        }
        after = resource.contains(object.key()) ? resource.end() : after;
      }
      next = first(new Interval(after, all.end()));
    }
    return use;
  }

  private Optional<KeyValue> first(Interval keys) {
    try (Stream<KeyValue> all = live.read(keys, Range.Parts.ALL)) {
      return all.findFirst();
    }
  }
}
