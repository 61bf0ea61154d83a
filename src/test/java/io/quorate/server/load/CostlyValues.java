package io.quorate.server.load;

import static java.util.stream.Collectors.joining;

import io.quorate.base.Bytes;
import io.quorate.net.grpc.GrpcLimits;
import io.quorate.storage.values.CompressedObject;
import io.quorate.tools.values.CompressedObjects;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Values that take little room in the store, and much once they are inflated or parsed. */
final class CostlyValues {
  /** Leaves room for the rest of an object, and of a request. */
  private static final int SPARE_BYTES = 1_000;

  private static final String NEST = "[".repeat(100) + "]".repeat(100) + ",";

  /** Each shape fills a request, and then the largest frame of Kubernetes' compression. */
  static final List<Bytes> ALL =
      Stream.concat(
              shapes(GrpcLimits.DEFAULT_MAX_REQUEST_BYTES - SPARE_BYTES),
              shapes(CompressedObject.OBJECT_BYTES_MAX - SPARE_BYTES)
                  .map(CompressedObjects::deflated))
          .toList();

  private CostlyValues() {}

  /** One long string, many nested arrays, one deep array, and fields that all differ. */
  private static Stream<Bytes> shapes(int bytes) {
    String name = "n".repeat(100);
    return Stream.of(
            "\"" + "a".repeat(bytes) + "\"",
            "[" + NEST.repeat(bytes / NEST.length()) + "0]",
            "[".repeat(bytes / 2) + "]".repeat(bytes / 2),
            IntStream.range(0, bytes / (name.length() + 10))
                .mapToObj(i -> "\"" + name + i + "\":0")
                .collect(joining(",", "{", "}")))
        .map(CostlyValues::object);
  }

  /** Neither a search for a word nor the first fields tell the kind of this object. */
  private static Bytes object(String spec) {
    return Bytes.utf8(
        "{\"note\":\"Secret\",\"spec\":" + spec + ",\"apiVersion\":\"v1\",\"kind\":\"Pod\"}");
  }
}
