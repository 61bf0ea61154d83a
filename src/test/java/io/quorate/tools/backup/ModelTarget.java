package io.quorate.tools.backup;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Ancestry.Fork;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import io.quorate.tools.backup.plan.Planner;
import io.quorate.tools.backup.plan.Request;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The names and heads of a target, without its files. */
final class ModelTarget implements Catalog.Contents {
  final Set<String> names = new TreeSet<>();
  final List<Fork> forks = new ArrayList<>();
  final Set<BackupPart> damaged = new HashSet<>();
  private final Map<BackupPart, PartHead> heads = new HashMap<>();

  /** Adds {@code part}; the {@code times} of a base are those of its history. */
  BackupPart add(BackupPart part, long compacted, AuthState users, List<TimeMark> times) {
    names.add(part.name());
    heads.put(part, new PartHead(Fingerprint.EMPTY, Fingerprint.EMPTY, compacted, users, times, 0));
    return part;
  }

  /** Adds parts without users, times or history. */
  ModelTarget with(BackupPart... parts) {
    Stream.of(parts).forEach(part -> add(part, part.revision(), AuthState.INITIAL, List.of()));
    return this;
  }

  AuthState users(BackupPart part) {
    return requireNonNull(heads.get(part)).auth();
  }

  Catalog catalog() {
    return new Catalog(Listing.of(List.copyOf(names)), forks);
  }

  Planner planner() {
    return new Planner(catalog(), this, Instant.parse("2030-01-01T00:00:00Z"));
  }

  /** A request with no other flag. */
  static Request request(Request.Point point) {
    return new Request(
        point, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
  }

  @Override
  public List<Optional<PartHead>> heads(List<BackupPart> parts) throws BackupException {
    List<Optional<PartHead>> found = new ArrayList<>();
    for (BackupPart part : parts) {
      found.add(Optional.of(head(part)));
    }
    return found;
  }

  private PartHead head(BackupPart part) throws BackupException {
    if (damaged.contains(part)) {
      throw new BackupException.Damaged(part.name(), "is damaged");
    }
    return requireNonNull(heads.get(part));
  }

  @Override
  public NavigableMap<Instant, Long> moments(BackupPart changes) {
    return new TreeMap<>();
  }

  @Override
  public List<TimeMark> marksAround(BackupPart base, long second) throws BackupException {
    return head(base).times();
  }
}
