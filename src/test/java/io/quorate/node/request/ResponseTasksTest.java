package io.quorate.node.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResponseTasksTest {
  @Test
  void aFailingResponseDoesNotAffectTheOthers() {
    List<Runnable> tasks = new ArrayList<>();
    List<Integer> sent = new ArrayList<>();
    ResponseTasks.submit(
        List.of("1", "x", "3", "4"), 3, tasks::add, text -> sent.add(Integer.valueOf(text)));

    assertThat(tasks).hasSize(2);
    assertThatThrownBy(tasks.get(0)::run).isInstanceOf(NumberFormatException.class);
    tasks.get(1).run();
    assertThat(sent).containsExactly(1, 3, 4);
  }
}
