package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.auth.AuthState;
import io.quorate.node.config.MemoryLimits;
import io.quorate.platform.heap.HeapAccount;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterHeapTest {
  private static final long MIB = 1 << 20;

  private final HeapAccount account = HeapAccount.ofProcess();

  @ParameterizedTest
  @CsvSource({"64, 20087", "256, 116508", "512, 349525", "2048, 1747626"})
  void theSmallestHeapLimitsTheLeases(long mib, long leases) {
    ClusterHeap heap = new ClusterHeap(account, () -> mib * MIB, () -> AuthState.INITIAL);
    assertThat(heap.leasesBytesMax() / MemoryLimits.LEASE_BYTES).isEqualTo(leases);
  }
}
