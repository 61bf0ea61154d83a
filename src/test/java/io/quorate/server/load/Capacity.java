package io.quorate.server.load;

import io.quorate.net.grpc.GrpcLimits;
import io.quorate.net.peer.LinkLimits;
import java.util.List;

/** The heap and the limits of the members of a sweep. */
enum Capacity {
  DEFAULT(512, GrpcLimits.DEFAULT_MAX_REQUEST_BYTES, 128),
  /** The flags of Vitastor. */
  RAISED(1024, 100 << 20, 100_000),
  SMALL_HEAP(128, GrpcLimits.DEFAULT_MAX_REQUEST_BYTES, 128),
  RAISED_IN_SMALL_HEAP(128, 10 << 20, 10_000);

  final int heapMib;
  final int txnOpsMax;
  private final int maxRequestBytes;

  Capacity(int heapMib, int maxRequestBytes, int txnOpsMax) {
    this.heapMib = heapMib;
    this.maxRequestBytes = maxRequestBytes;
    this.txnOpsMax = txnOpsMax;
  }

  List<String> flags() {
    return List.of("--max-request-bytes=" + maxRequestBytes, "--max-txn-ops=" + txnOpsMax);
  }

  long heapBytes() {
    return (long) heapMib << 20;
  }

  /** The value of {@code --max-request-bytes} that takes effect. */
  int writeBytesMax() {
    return Math.min(maxRequestBytes, LinkLimits.WRITE_BYTES_MAX);
  }

  GrpcLimits transport() {
    return GrpcLimits.ofMaxRequestBytes(writeBytesMax());
  }
}
