package io.quorate.tools.ctl.text;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.RangeResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class GoJsonTest {
  @Test
  void printsALargeResponseInBoundedParts() {
    KeyValue pair = KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[3_000])).build();
    RangeResponse response =
        RangeResponse.newBuilder().addAllKvs(Collections.nCopies(500, pair)).build();
    List<String> parts = new ArrayList<>();
    GoJson.print(json -> json.message(response), parts::add);
    assertThat(parts).allMatch(part -> part.length() < 80_000);
    String one = "{\"value\":\"" + "A".repeat(4_000) + "\"}";
    assertThat(String.join("", parts))
        .isEqualTo("{\"kvs\":[" + String.join(",", Collections.nCopies(500, one)) + "]}");
  }
}
