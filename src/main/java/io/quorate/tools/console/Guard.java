package io.quorate.tools.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import io.quorate.tools.console.Failure.Code;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Keeps out other sites in the operator's browser, and other users of the machine.
 *
 * <p>The page takes the token from the fragment of the printed URL, which reaches no server, and
 * sends it in a header. A cookie would also go to every other port of the host.
 */
final class Guard {
  private static final int TOKEN_BYTES = 32;

  /** Names that no DNS server can point here. A tunnel may change the port. */
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d{1,5})?");

  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
          + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private final String token;

  Guard() {
    byte[] random = new byte[TOKEN_BYTES];
    new SecureRandom().nextBytes(random);
    token = Base64.getUrlEncoder().withoutPadding().encodeToString(random);
  }

  String token() {
    return token;
  }

  /** Sets the headers of every response. */
  static void protect(Headers response) {
    response.set("Content-Security-Policy", POLICY);
    response.set("X-Content-Type-Options", "nosniff");
    response.set("X-Frame-Options", "DENY");
    response.set("Cross-Origin-Resource-Policy", "same-origin");
    response.set("Referrer-Policy", "same-origin");
    response.set("Cache-Control", "no-store");
  }

  /** Refuses a request that was meant for another host, or that another site has made. */
  static void checkSite(Headers request) {
    String host = only(request, "Host");
    if (!LOOPBACK.matcher(host).matches()) {
      throw new Failure(Code.HOST, "the console serves only loopback addresses and localhost");
    }
    if (request.containsKey("Origin") && !only(request, "Origin").equals("http://" + host)) {
      throw new Failure(Code.ORIGIN, "the console serves only its own page");
    }
  }

  void checkToken(Headers request) {
    byte[] given = only(request, "Authorization").getBytes(UTF_8);
    if (!MessageDigest.isEqual(("Bearer " + token).getBytes(UTF_8), given)) {
      throw new Failure(
          Code.TOKEN, "the token is missing or wrong: open the URL that the console printed");
    }
  }

  /** The value of a header; empty unless there is exactly one. */
  private static String only(Headers headers, String name) {
    List<String> values = headers.get(name);
    return values == null || values.size() != 1 ? "" : values.get(0);
  }
}
