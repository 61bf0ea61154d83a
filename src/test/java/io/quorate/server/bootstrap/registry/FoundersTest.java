package io.quorate.server.bootstrap.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.bootstrap.registry.Founders.Founder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of etcd's registry, with the errors of etcd 3.7.3. */
class FoundersTest {
  private static final Founder A = new Founder("/m/a", "a=http://h:1,a=http://h:2", 7);
  private static final Founder B = new Founder("/m/b", "b=http://h:3", 5);
  private static final Founder LATE = new Founder("/m/c", "c=http://h:4", 9);

  @Test
  void theEarliestFormTheCluster() throws Exception {
    Founders founders = new Founders(2, List.of(A, B, LATE));
    assertThat(founders.initialCluster()).containsOnlyKeys("a", "b");
    founders.checkRoomFor("/m/a");
    assertThatThrownBy(() -> founders.checkRoomFor("/m/c"))
        .hasMessageStartingWith("failed to join discovery cluster (discovery: cluster is full); ");
  }

  @Test
  void thereIsRoomWhileFoundersAreMissing() throws Exception {
    Founders founders = new Founders(3, List.of(A, B));
    assertThat(founders.isComplete()).isFalse();
    founders.checkRoomFor("/m/c");
    assertThat(founders.has("/m/b", "b=http://h:3")).isTrue();
    assertThat(founders.has("/m/b", "b=http://h:9")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0", "-1", "x", "3 "})
  void refusesASizeThatIsNoNumberOfMembers(String size) {
    assertThatThrownBy(() -> Founders.sizeOf(size))
        .hasMessageStartingWith("failed to join discovery cluster (discovery: size key is bad); ")
        .hasMessageEndingWith("/_etcd/registry/TOKEN/_config/size");
  }

  @Test
  void refusesMembersThatCannotFormACluster() {
    assertRefused("a=nonsense", "failed to join discovery cluster (discovery: invalid peer URL)");
    assertRefused("b=http://h:9", "have the same name");
    assertRefused("a=http://h:3", "has duplicate url");
  }

  private static void assertRefused(String urls, String why) {
    Founders founders = new Founders(2, List.of(B, new Founder("/m/x", urls, 8)));
    assertThatThrownBy(founders::initialCluster).hasMessageContaining(why);
  }

  @Test
  void keysAreThoseOfEtcd() {
    RegistryKeys keys = RegistryKeys.of("t/./oken/");
    assertThat(keys.size()).isEqualTo("/_etcd/registry/t/oken/_config/size");
    assertThat(keys.member(-1)).isEqualTo("/_etcd/registry/t/oken/members/ffffffffffffffff");
  }
}
