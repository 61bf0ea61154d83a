package io.quorate.server.config;

import io.quorate.base.GoDuration;
import io.quorate.flags.Flag;
import io.quorate.flags.FlagValues;
import io.quorate.platform.log.FieldLogger;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;

/**
 * How clients log in.
 *
 * @param tokens the kind of their tokens
 * @param bcryptCost the cost of new password hashes, {@value #COST_MIN} to {@value #COST_MAX}
 */
public record LoginSettings(Tokens tokens, int bcryptCost) {
  private static final Logger LOG = FieldLogger.of(LoginSettings.class);

  /** The lowest cost of a hash that bcrypt has. */
  public static final int COST_MIN = 4;

  /** The highest one. */
  public static final int COST_MAX = 31;

  private static final int COST_DEFAULT = 10;

  private static final Duration TTL_DEFAULT = Duration.ofMinutes(5);

  private static final String PUBLIC_KEY = "pub-key";
  private static final String PRIVATE_KEY = "priv-key";
  private static final String METHOD = "sign-method";
  private static final String TTL = "ttl";
  private static final Set<String> OPTIONS = Set.of(PUBLIC_KEY, PRIVATE_KEY, METHOD, TTL);

  /** A kind of tokens. */
  public sealed interface Tokens {
    /**
     * Random texts that the members remember.
     *
     * @param ttl how long a token lives without being used
     */
    record Simple(Duration ttl) implements Tokens {}

    /**
     * JSON web tokens.
     *
     * @param method the algorithm of the signature, such as {@code RS256}
     * @param publicKey the file of the key that verifies; PEM
     * @param privateKey the file of the key that signs; PEM, or any bytes for {@code HS}
     * @param ttl how long a token lives
     */
    record Signed(String method, Optional<Path> publicKey, Optional<Path> privateKey, Duration ttl)
        implements Tokens {}

    /** No tokens: only certificates identify users. */
    record None() implements Tokens {}
  }

  static LoginSettings of(FlagValues values, Path workingDir) throws ConfigException {
    long ttl = values.number(Flag.AUTH_TOKEN_TTL);
    return new LoginSettings(
        tokens(
            values.text(Flag.AUTH_TOKEN),
            ttl == 0 ? TTL_DEFAULT : Duration.ofSeconds(Math.min(ttl, Integer.MAX_VALUE)),
            workingDir),
        cost(values.number(Flag.BCRYPT_COST)));
  }

  private static int cost(long given) {
    if (given >= COST_MIN && given <= COST_MAX) {
      return (int) given;
    }
    LOG.atWarn()
        .addKeyValue("min-cost", COST_MIN)
        .addKeyValue("max-cost", COST_MAX)
        .addKeyValue("default-cost", COST_DEFAULT)
        .addKeyValue("given-cost", given)
        .log("use default bcrypt cost instead of the invalid given cost");
    return COST_DEFAULT;
  }

  private static Tokens tokens(String flag, Duration simpleTtl, Path workingDir)
      throws ConfigException {
    String[] parts = flag.split(",", -1);
    Map<String, String> options = new HashMap<>();
    for (int i = 1; i < parts.length; i++) {
      String[] pair = parts[i].split("=", -1);
      if (pair.length != 2) {
        throw invalid(parts[i] + " is not of the form option=value");
      }
      if (options.put(pair[0], pair[1]) != null) {
        throw invalid(pair[0] + " is given twice");
      }
    }
    return switch (parts[0]) {
      case "simple" -> new Tokens.Simple(simpleTtl);
      case "jwt" -> signed(options, workingDir);
      case "" -> new Tokens.None();
      default -> throw invalid("unknown token type " + parts[0] + ", use simple or jwt");
    };
  }

  private static Tokens signed(Map<String, String> options, Path workingDir)
      throws ConfigException {
    for (String name : options.keySet()) {
      if (!OPTIONS.contains(name)) {
        LOG.atWarn().addKeyValue("key", name).log("unknown JWT option");
      }
    }
    String ttl = options.getOrDefault(TTL, "");
    try {
      return new Tokens.Signed(
          options.getOrDefault(METHOD, ""),
          file(options, PUBLIC_KEY, workingDir),
          file(options, PRIVATE_KEY, workingDir),
          ttl.isEmpty() ? TTL_DEFAULT : GoDuration.parse(ttl));
    } catch (NumberFormatException | InvalidPathException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  private static Optional<Path> file(Map<String, String> options, String name, Path workingDir) {
    return Optional.ofNullable(options.get(name))
        .filter(file -> !file.isEmpty())
        .map(workingDir::resolve);
  }

  private static ConfigException invalid(String why) {
    return ConfigException.start("auth: invalid auth options: " + why);
  }
}
