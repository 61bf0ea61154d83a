package io.quorate.net.discovery;

import com.typesafe.config.Config;
import io.quorate.net.dns.DnsSettings;
import io.quorate.platform.pekko.ApplicationConf;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings of discovery besides flags: those of {@code quorate-discovery.conf}, which {@link
 * ApplicationConf} overrides.
 *
 * @param dns how names are looked up
 * @param timeout how long to wait for the expected members
 * @param interval the interval between lookups
 * @param config the complete configuration
 */
public record DiscoverySettings(
    DnsSettings dns, Duration timeout, Duration interval, Config config) {
  /** Reads the settings. Blocks. */
  public static DiscoverySettings load() {
    return of(ApplicationConf.resolve(ApplicationConf.load(), "quorate-discovery.conf"));
  }

  /** The settings of the Kubernetes API. */
  Config kubernetes() {
    return config.getConfig("pekko.discovery.kubernetes-api");
  }

  static DiscoverySettings of(Config all) {
    Config own = all.getConfig("quorate.discovery");
    return new DiscoverySettings(
        new DnsSettings(own.getString("dns-server"), Path.of(own.getString("resolv-conf"))),
        own.getDuration("within"),
        own.getDuration("every"),
        all);
  }
}
