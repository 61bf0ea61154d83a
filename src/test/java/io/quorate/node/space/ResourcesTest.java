package io.quorate.node.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.SpaceUsage;
import io.quorate.core.mvcc.SpaceUsage.Group;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResourcesTest {
  private static Group group(String prefix, long bytes) {
    return new Group(Bytes.utf8(prefix), 1, bytes, 0);
  }

  @Test
  void whatOthersWroteIntoTheReserveDoesNotHideAFlood() {
    Group events = group("/registry/events/", 52);
    List<Group> groups =
        List.of(events, group("/registry/pods/", 35), group("/registry/secrets/", 19));
    SpaceUsage usage = new SpaceUsage(1, group("", 106), groups, List.of());
    assertThat(Resources.dominant(usage, 0)).isEmpty();
    assertThat(Resources.dominant(usage, 6)).containsOnly(events);
  }
}
