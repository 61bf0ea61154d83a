package io.quorate.core.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class KeyRangesTest {
  private static final int KEYS = 12;

  private static Permission read(String key, String end) {
    return new Permission(Permission.Type.READ, Bytes.utf8(key), Bytes.utf8(end));
  }

  private static boolean contains(List<Permission> permissions, String from, @Nullable String to) {
    Bytes end = to == null ? null : Bytes.utf8(to);
    boolean ofOneRole = KeyRanges.contain(List.of(readable(permissions)), Bytes.utf8(from), end);
    List<KeyRanges> roles = permissions.stream().map(each -> readable(List.of(each))).toList();
    assertThat(KeyRanges.contain(roles, Bytes.utf8(from), end))
        .as("with a role for each permission")
        .isEqualTo(ofOneRole);
    return ofOneRole;
  }

  private static KeyRanges readable(List<Permission> permissions) {
    return new KeyRanges(permissions, Permission.Type.READ);
  }

  @Test
  void joinsRangesThatOverlapOrTouch() {
    List<Permission> permissions = List.of(read("c", "e"), read("a", "c"), read("d", "g"));
    assertThat(contains(permissions, "a", "g")).isTrue();
    assertThat(contains(permissions, "a", "g\0")).isFalse();
    assertThat(contains(permissions, "a", null)).isFalse();
  }

  @Test
  void doesNotJoinRangesWithAGap() {
    List<Permission> permissions = List.of(read("a", "b"), read("b\0", "c"));
    assertThat(contains(permissions, "a", "c")).isFalse();
    assertThat(contains(permissions, "a", "b")).isTrue();
    assertThat(contains(permissions, "b\0", "c")).isTrue();
  }

  @Test
  void joinsASingleKeyWithTheRangeBehindIt() {
    assertThat(contains(List.of(read("a", ""), read("a\0", "b")), "a", "b")).isTrue();
  }

  @Test
  void coversAnOpenEndOnlyWithAnOpenEnd() {
    assertThat(contains(List.of(read("a", "zz")), "b", null)).isFalse();
    assertThat(contains(List.of(read("c", "\0"), read("a", "d")), "b", null)).isTrue();
    assertThat(contains(List.of(read("c", "\0")), "x", "y")).isTrue();
  }

  @Test
  void keepsTheLongerOfTwoRangesWithTheSameKey() {
    assertThat(contains(List.of(read("a", "f"), read("a", "c"), read("a", "")), "b", "f")).isTrue();
  }

  @Test
  void separatesReadsFromWrites() {
    Permission both = new Permission(Permission.Type.READWRITE, Bytes.utf8("a"), Bytes.utf8("c"));
    Permission write = new Permission(Permission.Type.WRITE, Bytes.utf8("c"), Bytes.utf8("d"));
    KeyRanges readable = new KeyRanges(List.of(both, write), Permission.Type.READ);
    KeyRanges writable = new KeyRanges(List.of(both, write), Permission.Type.WRITE);
    assertThat(KeyRanges.contain(List.of(readable), Bytes.utf8("a"), Bytes.utf8("c"))).isTrue();
    assertThat(KeyRanges.contain(List.of(readable), Bytes.utf8("a"), Bytes.utf8("d"))).isFalse();
    assertThat(KeyRanges.contain(List.of(writable), Bytes.utf8("a"), Bytes.utf8("d"))).isTrue();
  }

  /** Random ranges of a few keys, compared with one flag for each key. */
  @Test
  void agreesWithAListOfKeys() {
    Random random = new Random(7);
    for (int round = 0; round < 2_000; round++) {
      boolean[] permitted = new boolean[KEYS];
      List<Permission> permissions = new ArrayList<>();
      for (int i = random.nextInt(5); i > 0; i--) {
        int from = random.nextInt(KEYS - 1);
        int to = from + 1 + random.nextInt(KEYS - from - 1);
        permissions.add(read(key(from), key(to)));
        Arrays.fill(permitted, from, to, true);
      }
      int from = random.nextInt(KEYS - 1);
      int to = from + 1 + random.nextInt(KEYS - from - 1);
      boolean all = true;
      for (int i = from; i < to; i++) {
        all &= permitted[i];
      }
      assertThat(contains(permissions, key(from), key(to)))
          .as("%s has [%s, %s)", permissions, key(from), key(to))
          .isEqualTo(all);
    }
  }

  private static String key(int index) {
    return String.valueOf((char) ('a' + index));
  }
}
