package io.quorate.platform.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import java.util.Optional;

/** Pekko's check that all its modules on the class path have the same version. Stateless. */
public final class PekkoVersions {
  private static final String FAIL_MIXED_VERSIONS = "pekko.fail-mixed-versions";

  /** Pekko throws an IllegalStateException, which only its text tells from others. */
  private static final String REFUSAL = "You are using version ";

  private PekkoVersions() {}

  /** The system property that turns the check off, if it is set. */
  public static Config overrides() {
    String value = System.getProperty(FAIL_MIXED_VERSIONS);
    return value == null
        ? ConfigFactory.empty()
        : ConfigFactory.parseMap(Map.of(FAIL_MIXED_VERSIONS, value), "system properties");
  }

  /** The message for the user, if {@code failure} is that of the check. It names the modules. */
  public static Optional<String> describe(Exception failure) {
    return Optional.ofNullable(failure.getMessage())
        .filter(text -> failure instanceof IllegalStateException && text.startsWith(REFUSAL))
        .map(text ->
            "the Pekko modules on the class path have different versions; import"
                + " org.apache.pekko:pekko-bom_2.13, or set -D"
                + FAIL_MIXED_VERSIONS
                + "=off to accept them: "
                + text);
  }
}
