package io.quorate.node.space;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.HumanBytes;
import io.quorate.platform.metrics.MetricsText;
import java.util.OptionalLong;

/**
 * A resource of Kubernetes that takes most of a nearly full store.
 *
 * @param resource its name, as kubectl takes it
 * @param bytes its size at the last scan
 * @param isClosed whether new objects are refused
 * @param closesInSeconds when the store will reach its quota; empty unless it is open and grows
 */
public record Flood(
    String resource, Bytes prefix, long bytes, boolean isClosed, OptionalLong closesInSeconds) {
  /** Begins with etcd's text, for which people and scripts search. */
  EtcdException refusal(long quotaBytes) {
    return new EtcdException(
        EtcdError.NO_SPACE.code(),
        ("%s by %s, which take %s of the quota of %s: no new ones are accepted until some are"
                + " deleted and compacted")
            .formatted(
                EtcdError.NO_SPACE.text(),
                resource,
                HumanBytes.of(bytes),
                HumanBytes.of(quotaBytes)));
  }

  /** Leaves out the prefix, since metrics need no login. */
  void writeTo(MetricsText page) {
    String labels = MetricsText.labels("resource", resource);
    MetricsText.Type gauge = MetricsText.Type.GAUGE;
    page.family("quorate_flood_bytes", gauge, "Size of the resource that takes most of the store.")
        .sample(labels, bytes)
        .family("quorate_flood_closed", gauge, "Whether new objects of it are refused.")
        .sample(labels, isClosed ? 1 : 0);
    closesInSeconds.ifPresent(seconds ->
        page.family("quorate_flood_closes_in_seconds", gauge, "Time until they are refused.")
            .sample(labels, seconds));
  }
}
