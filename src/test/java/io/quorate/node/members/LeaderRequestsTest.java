package io.quorate.node.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.EtcdError;
import io.quorate.core.raft.HardState;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LeaderRequestsTest {
  private final LeaderRequests requests = new LeaderRequests();
  private final CompletableFuture<String> response = new CompletableFuture<>();

  private CompletableFuture<String> ask(long leader) {
    return requests.whileLeads(leader, response).toCompletableFuture();
  }

  @Test
  void failAsSoonAsAnotherMemberLeads() {
    requests.update(1);
    CompletableFuture<String> request = ask(1);
    requests.update(2);
    assertThatThrownBy(() -> request.getNow(""))
        .hasRootCauseMessage(EtcdError.LEADER_CHANGED.text());
    assertThat(ask(1)).isCompletedExceptionally();
  }

  @Test
  void outlastAnElectionThatTheSameMemberWins() {
    requests.update(1);
    CompletableFuture<String> request = ask(1);
    requests.update(HardState.NOBODY);
    requests.update(1);
    response.complete("renewed");
    assertThat(request).isCompletedWithValue("renewed");
  }
}
