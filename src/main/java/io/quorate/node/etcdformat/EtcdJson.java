package io.quorate.node.etcdformat;

import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads the JSON in the files and responses of etcd. Thread-safe. */
public final class EtcdJson {
  /** The v2 store takes two levels for each directory. */
  private static final int DEPTH_MAX = 1_000;

  private static final JsonMapper JSON =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxNestingDepth(DEPTH_MAX).build())
                  .build())
          .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private EtcdJson() {}

  /**
   * The first document in {@code text}, or a missing node if there is none.
   *
   * @throws IOException if it is malformed
   */
  public static JsonNode parse(String text) throws IOException {
    try {
      return JSON.readTree(text);
    } catch (JacksonException e) {
      throw new IOException(e.getOriginalMessage(), e);
    }
  }

  /** The id of a member, which is an unsigned number of 64 bits; 0 if it is no number. */
  public static long id(JsonNode number) {
    return number.bigIntegerValue(BigInteger.ZERO).longValue();
  }

  /** The peer URLs of a member, sorted. */
  public static List<String> peerUrls(JsonNode member) {
    return member.path("peerURLs").valueStream().map(url -> url.asString("")).sorted().toList();
  }
}
