package io.quorate.arch.violations.server;

import io.quorate.net.grpc.MethodTable;

final class BypassesHandler {
  void addTo(MethodTable.Builder table) {
    table.unary("etcdserverpb.KV", "Put", (context, array, offset, length, reply) -> {});
  }
}
