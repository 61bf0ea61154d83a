package io.quorate.tools.inspect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.wire.RpcMethod;
import io.quorate.proto.own.ChildrenRequest;
import io.quorate.proto.own.ChildrenResponse;
import io.quorate.proto.own.Coverage;
import io.quorate.proto.own.Deletion;
import io.quorate.proto.own.DeletionsRequest;
import io.quorate.proto.own.DeletionsResponse;
import io.quorate.proto.own.Gap;
import io.quorate.proto.own.HistoryRequest;
import io.quorate.proto.own.HistoryResponse;
import io.quorate.proto.own.KeyChange;
import io.quorate.proto.own.PastRequest;
import io.quorate.proto.own.PastResponse;
import io.quorate.proto.own.RevisionAtRequest;
import io.quorate.proto.own.RevisionAtResponse;
import io.quorate.proto.own.SearchRequest;
import io.quorate.proto.own.SearchResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Members with different parts of one history, in which revision N deletes key N at second N. */
class UndoMembersTest {
  private static final long LAST = 9;
  private static final List<Long> ALL = List.of(9L, 8L, 7L, 6L, 5L, 4L, 3L, 2L);
  private static final ByteString PREFIX = ByteString.copyFromUtf8("k");

  private static final class Member implements Calls {
    final long first;
    final List<Long> gaps;
    long evicted;
    long lost;
    boolean isDown;
    int calls;

    Member(long first, Long... gaps) {
      this.first = first;
      this.gaps = List.of(gaps);
    }

    List<Long> kept(long last) {
      return ALL.stream()
          .filter(it -> it <= last && it > Math.max(first, evicted) && !gaps.contains(it))
          .toList();
    }

    Coverage.Builder reach(long after) {
      Coverage.Builder reach = Coverage.newBuilder().setFirstRevision(first);
      gaps.stream()
          .filter(it -> it > after)
          .forEach(it -> reach.addGapsBuilder().setFirst(it).setLast(it));
      if (evicted > after) {
        reach
            .addEvictionsBuilder()
            .setPrefix(PREFIX)
            .setRevision(evicted)
            .setDeletionRevision(evicted);
      }
      return reach;
    }

    KeyChange change(long revision) {
      KeyChange.Builder change = KeyChange.newBuilder().setLost(revision == lost);
      change
          .getKvBuilder()
          .setKey(ByteString.copyFromUtf8("k" + revision))
          .setModRevision(revision);
      return change.build();
    }

    @Override
    @SuppressWarnings("unchecked")
    public <Q extends MessageLite, A extends MessageLite> A call(
        RpcMethod<Q, A> method, Q request) {
      calls++;
      if (isDown) {
        throw new ClientException.Unavailable("down");
      }
      return (A) respond(request).build();
    }

    private MessageLite.Builder respond(MessageLite request) {
      if (request instanceof RevisionAtRequest asked) {
        long time = asked.getUnixSeconds();
        return RevisionAtResponse.newBuilder()
            .setCompactRevision(LAST)
            .setReach(reach(0).clearEvictions())
            .setInDoubt(gaps.contains(time))
            .setRevision(kept(LAST).contains(time) ? time : 0);
      } else if (request instanceof PastRequest asked) {
        long at = asked.getRevision();
        if (at < first) {
          throw new ClientException.Compacted(EtcdError.COMPACTED.code(), "compacted", 0);
        }
        return PastResponse.newBuilder()
            .setReach(reach(at))
            .addAllPairs(
                kept(LAST).stream().filter(it -> it > at).sorted().map(this::change).toList());
      } else if (request instanceof DeletionsRequest asked) {
        List<Long> rest = kept(asked.getRevision());
        var page = DeletionsResponse.newBuilder().setNext(rest.size() > 2 ? rest.get(2) : 0);
        rest.stream().limit(2).forEach(it -> page.addDeletionsBuilder().setRevision(it));
        return page;
      } else if (request instanceof SearchRequest) {
        var page = SearchResponse.newBuilder();
        kept(LAST).forEach(it -> page.addKeysBuilder(0).setKey(change(it).getKv().getKey()));
        return page;
      } else if (request instanceof ChildrenRequest) {
        var page = ChildrenResponse.newBuilder();
        kept(LAST).forEach(it -> page.addChildrenBuilder(0).setPrefix(change(it).getKv().getKey()));
        return page;
      }
      return HistoryResponse.newBuilder()
          .setReach(reach(0))
          .addAllChanges(kept(LAST).stream().map(this::change).toList());
    }
  }

  private static Inspector of(Calls... members) {
    return new Inspector(List.of(members), true);
  }

  private static List<Long> deletions(Inspector on) {
    return on.deletions(DeletionsRequest.newBuilder().setRevision(LAST).build())
        .map(Deletion::getRevision)
        .toList();
  }

  private static PastResponse past(Inspector on, long revision) {
    return on.past(PastRequest.newBuilder().setRevision(revision).build())
        .findFirst()
        .orElseThrow();
  }

  @Test
  void findsWhatAnyMemberHas() {
    Inspector on = of(new Member(1, 3L, 8L), new Member(1, 5L, 8L), new Member(6));

    assertThat(deletions(on)).isEqualTo(ALL);
    assertThat(on.coverage(Interval.all()).getGapsList()).isEmpty();
    assertThat(on.revisionAt(8)).isEqualTo(8);
    assertThat(on.search(SearchRequest.getDefaultInstance()).getKeysCount()).isEqualTo(8);
    assertThat(on.children(ChildrenRequest.getDefaultInstance()).getChildrenCount()).isEqualTo(8);
    HistoryResponse page = on.history(HistoryRequest.newBuilder().setLimit(7).build());
    assertThat(page.getChangesList())
        .map(it -> it.getKv().getModRevision())
        .isEqualTo(ALL.subList(0, 7));
    assertThat(page.getNext()).isEqualTo(2);
    assertThat(past(on, 7).getPairsCount()).isEqualTo(2);
    assertThat(past(on, 7).getReach().getGapsList()).isEmpty();
    // The third member cannot read this revision.
    assertThat(past(on, 1).getPairsCount()).isEqualTo(7);
    assertThat(past(on, 1).getReach().getGapsList()).map(Gap::getFirst).containsExactly(8L);
  }

  @Test
  void asksOnlyOneMemberThatHasEverything() {
    Member other = new Member(1);
    Inspector on = of(new Member(1), other);

    assertThat(deletions(on)).isEqualTo(ALL);
    assertThat(past(on, 1).getPairsCount()).isEqualTo(8);
    assertThat(on.history(HistoryRequest.getDefaultInstance()).getChangesCount()).isEqualTo(8);
    assertThat(other.calls).isZero();
  }

  @Test
  void reportsAnEvictionOnceAndOnlyIfNoMemberHasTheKeys() {
    Member small = new Member(1);
    small.evicted = 5;

    assertThat(deletions(of(small, new Member(1)))).isEqualTo(ALL);
    assertThat(PastReads.omissions(past(of(small, new Member(2)), 3).getReach())).isEmpty();
    assertThat(PastReads.describeCoverage(of(new Member(1, 4L), small), Interval.all()))
        .containsExactly(
            "The history reaches back to revision 1.",
            "It is shorter for \"k\" (since revision 5).");
  }

  @Test
  void takesALostValueFromAnotherMemberWithoutHidingItsGaps() {
    Member thinned = new Member(1);
    thinned.lost = 4;
    Inspector on = of(thinned, new Member(1, 5L));

    assertThat(past(on, 1).getPairsList()).hasSize(8).noneMatch(KeyChange::getLost);
    HistoryResponse page = on.history(HistoryRequest.getDefaultInstance());
    assertThat(page.getChangesList()).noneMatch(KeyChange::getLost);
    assertThat(page.getReach().getGapsCount()).isOne();
  }

  @Test
  void continuesWithoutAFailedMemberAndNoLongerClaimsItsHistory() {
    Member longest = new Member(1);
    longest.isDown = true;
    Inspector on = of(longest, new Member(6));

    assertThatThrownBy(() -> past(on, 2)).isInstanceOf(ClientException.Unavailable.class);
    assertThat(deletions(on)).containsExactly(9L, 8L, 7L);
    longest.isDown = false;
    assertThat(on.coverage(Interval.all()).getFirstRevision()).isEqualTo(6);
  }
}
