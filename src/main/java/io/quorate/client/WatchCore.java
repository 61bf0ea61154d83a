package io.quorate.client;

import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The progress of a watch, and the signals that follow from the responses of a member. It is
 * independent of connections: {@link #request()} tells each new stream where to resume.
 *
 * <p>{@code next} is the first revision that was not delivered; everything below it was. It only
 * grows, until another list begins. If the events of a revision arrive in fragments, they are held
 * back until the revision is complete. So a connection that breaks in between leaves no revision
 * half delivered.
 */
final class WatchCore {
  private final Watch watch;
  private long next;
  private boolean isCreated;

  /** The member's revision when it created the watch, and in its latest response. */
  private long createdRevision;

  private long memberRevision;
  private List<Change> fragments = new ArrayList<>();

  /** Starts where {@code watch} begins. A watch with a list starts with {@link #listed}. */
  WatchCore(Watch watch) {
    this.watch = watch;
    this.next = watch.begin() instanceof Watch.Begin.At at ? at.revision() : 0;
  }

  /** A list at {@code revision} was delivered. */
  void listed(long revision) {
    next = revision + 1;
  }

  /** The first revision that was not delivered; 0 until the member has reported the present one. */
  long next() {
    return next;
  }

  /** The changes of the revision that is not complete yet. */
  List<Change> fragments() {
    return Collections.unmodifiableList(fragments);
  }

  /** Whether the member of the present stream has not reached what was delivered already. */
  boolean isMemberBehind() {
    return isCreated && memberRevision < next - 1;
  }

  /** Whether everything is delivered that the member had when the present stream began. */
  boolean isCaughtUp() {
    return isCreated && createdRevision < next && !isMemberBehind();
  }

  /** The request for a new stream. Drops the fragments of the previous one. */
  WatchCreateRequest request() {
    fragments = new ArrayList<>();
    isCreated = false;
    WatchCreateRequest.Builder request =
        WatchCreateRequest.newBuilder()
            .setKey(EtcdRequests.bytes(watch.keys().key()))
            .setRangeEnd(EtcdRequests.bytes(watch.keys().end()))
            .setStartRevision(next)
            .setPrevKv(watch.returnsPrevious())
            .setProgressNotify(true)
            .setFragment(true);
    switch (watch.filter()) {
      case NOTHING -> {}
      case PUTS -> request.addFilters(WatchCreateRequest.FilterType.NOPUT);
      case DELETES -> request.addFilters(WatchCreateRequest.FilterType.NODELETE);
    }
    return request.build();
  }

  /** Maps {@code response}, which does not cancel the watch, to a signal for the subscriber. */
  Optional<WatchSignal> accept(WatchResponse response) {
    long revision = response.getHeader().getRevision();
    memberRevision = revision;
    if (response.getCreated()) {
      isCreated = true;
      createdRevision = revision;
      if (next == 0) {
        next = revision + 1;
        return Optional.of(new WatchSignal.Bookmark(revision));
      }
      return Optional.empty();
    }
    if (response.getEventsCount() > 0) {
      return changes(response);
    }
    // Before the watch is created, the member's revision says nothing about delivered events.
    if (isCreated && revision >= next && fragments.isEmpty()) {
      next = revision + 1;
      return Optional.of(new WatchSignal.Bookmark(revision));
    }
    return Optional.empty();
  }

  private Optional<WatchSignal> changes(WatchResponse response) {
    List<Change> whole = fragments;
    for (Event event : response.getEventsList()) {
      if (event.getKv().getModRevision() >= next) {
        whole.add(EtcdResponses.change(event));
      }
    }
    fragments = new ArrayList<>();
    if (response.getFragment()) {
      int end = endOfCompleteRevisions(whole);
      fragments.addAll(whole.subList(end, whole.size()));
      whole = whole.subList(0, end);
    }
    if (whole.isEmpty()) {
      return Optional.empty();
    }
    long last = whole.get(whole.size() - 1).revision();
    next = last + 1;
    return Optional.of(new WatchSignal.Changes(last, List.copyOf(whole)));
  }

  /** The index where the last revision begins; more of its events may follow. */
  private static int endOfCompleteRevisions(List<Change> changes) {
    int end = changes.size();
    while (end > 0
        && changes.get(end - 1).revision() == changes.get(changes.size() - 1).revision()) {
      end--;
    }
    return end;
  }
}
