package io.quorate.tools.backup.plan;

import io.quorate.base.Bytes;
import io.quorate.core.auth.AuthCodec;
import io.quorate.core.auth.AuthState;
import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupPart;
import io.quorate.tools.backup.Catalog;
import io.quorate.tools.backup.Catalog.Timeline;
import io.quorate.tools.backup.Chain;
import io.quorate.tools.backup.RestorePoint;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Finds the backup whose users and roles a restore gets. A backup has those of its own time. Their
 * revision counts their changes, so they had none between two backups that agree. If they have
 * changed since the point, the old ones may have leaked, and the new ones may be an intruder's.
 */
record UsersChoice(Catalog catalog, Heads heads, Request request, RestorePoint point) {
  /** How many parts at the end of a history are tried if they are damaged. */
  private static final int TRIES_MAX = 3;

  private static final Bytes NOBODY = AuthCodec.encode(AuthState.INITIAL);

  /** Throws a {@link Refusal} if the operator must choose. */
  BackupPart find() throws IOException {
    if (request.users().equals(Optional.of(Request.ANY))) {
      return point.chain().base();
    }
    SequencedMap<String, BackupPart> options = new LinkedHashMap<>();
    Optional<String> doubt = Optional.empty();
    Optional<Bytes> later = heads.of(point.later()).map(head -> AuthCodec.encode(head.auth()));
    if (later.isEmpty()) {
      options.put(Request.EARLIER, point.chain().base());
      doubt =
          Optional.of("this chain has only the users and roles of its base")
              .filter(_ -> !point.later().isBase());
    } else {
      if (point.earlier().isPresent() && usersOf(point.earlier().get()).isPresent()) {
        options.put(Request.EARLIER, point.earlier().get());
      } else if (!later.get().equals(NOBODY)) {
        doubt =
            Optional.of(
                "the users and roles before %s are unknown".formatted(point.later().time()));
      }
      options.put(Request.LATER, point.later());
    }
    List<BackupPart> ends = laterEnds();
    options.put(Request.LATEST, options.lastEntry().getValue());
    for (BackupPart end : ends) {
      Optional<BackupPart> readable = lastReadable(end);
      // Without any users so far, a damaged file in a chain that has the right key is no reason.
      boolean hasNone = later.equals(Optional.of(NOBODY)) && hasReadableBase(end);
      if (!readable.equals(Optional.of(end)) && later.isPresent() && !hasNone) {
        doubt = Optional.of("the users and roles in %s cannot be read".formatted(end.name()));
      }
      if (end.equals(ends.getFirst())) {
        options.compute(Request.LATEST, (_, _) -> readable.filter(end::equals).orElse(null));
      }
      readable.ifPresent(part -> options.put(part.name(), part));
    }
    return choose(options, doubt);
  }

  private BackupPart choose(SequencedMap<String, BackupPart> options, Optional<String> doubt)
      throws IOException {
    Map<Optional<Bytes>, Request> distinct = new LinkedHashMap<>();
    for (var option : options.entrySet()) {
      distinct.putIfAbsent(usersOf(option.getValue()), request.withUsers(option.getKey()));
    }
    // The name of the newest users tells most about them.
    if (options.containsKey(Request.LATEST) && distinct.size() > 1) {
      distinct.put(
          usersOf(Objects.requireNonNull(options.get(Request.LATEST))),
          request.withUsers(Request.LATEST));
    }
    List<Request> choices = List.copyOf(distinct.values());
    if (request.users().isPresent()) {
      String choice = request.users().get();
      return Optional.ofNullable(options.get(choice))
          .orElseThrow(
              () -> new Refusal("no backup has the users and roles of --users " + choice, choices));
    }
    if (doubt.isPresent() || choices.size() > 1) {
      throw new Refusal(
          doubt.orElse(
              "users, roles or passwords have changed since the last backup before that point"),
          choices);
    }
    return options.firstEntry().getValue();
  }

  /**
   * The last backups of the histories that may have followed the point, the newest first. A cluster
   * without a known fork may have been restored from one whose backups end before its own begin.
   */
  private List<BackupPart> laterEnds() {
    Timeline own = catalog.timeline(point.later());
    return catalog.timelines().stream()
        .filter(other ->
            catalog.areRelated(own.id(), other.id())
                || other.parts().getFirst().baseTime().isAfter(own.last().time()))
        .flatMap(other -> other.ends().stream())
        .filter(end -> end.time().isAfter(point.later().time()))
        .sorted(Comparator.comparing(BackupPart::time).reversed())
        .toList();
  }

  private boolean hasReadableBase(BackupPart part) throws IOException {
    for (Chain chain : catalog.timeline(part).chains()) {
      if (chain.base().time().equals(part.baseTime())) {
        return usersOf(chain.base()).isPresent();
      }
    }
    return false;
  }

  private Optional<BackupPart> lastReadable(BackupPart end) throws IOException {
    List<BackupPart> parts = catalog.timeline(end).parts();
    for (BackupPart part :
        parts.subList(0, parts.indexOf(end) + 1).reversed().stream().limit(TRIES_MAX).toList()) {
      if (part.time().isAfter(point.later().time()) && usersOf(part).isPresent()) {
        return Optional.of(part);
      }
    }
    return Optional.empty();
  }

  /** Empty in format 1, and if the part is damaged or has another key. */
  private Optional<Bytes> usersOf(BackupPart part) throws IOException {
    try {
      return heads.of(part).map(head -> AuthCodec.encode(head.auth()));
    } catch (BackupException.Damaged e) {
      heads.ignored.add(String.valueOf(e.getMessage()));
      return Optional.empty();
    }
  }
}
