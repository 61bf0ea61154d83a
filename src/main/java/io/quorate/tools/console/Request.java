package io.quorate.tools.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import io.quorate.tools.console.Failure.Code;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * The parameters of a request: those of the query for GET, and for POST those of a JSON object of
 * strings. All methods throw a {@link Failure} for a parameter that is wrong.
 */
final class Request {
  private static final int BODY_BYTES_MAX = 8 << 20;
  private static final int PARAMETERS_MAX = 32;
  private static final JsonFactory JSON =
      JsonFactory.builder().disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES).build();

  private final Map<String, String> parameters = new HashMap<>();

  private Request() {}

  static Request read(HttpExchange exchange) throws IOException {
    Request request = new Request();
    if (exchange.getRequestMethod().equals("GET")) {
      request.addQuery(Objects.requireNonNullElse(exchange.getRequestURI().getRawQuery(), ""));
      return request;
    }
    String type = exchange.getRequestHeaders().getFirst("Content-Type");
    if (type == null || !type.split(";", 2)[0].strip().equalsIgnoreCase("application/json")) {
      throw new Failure(Code.MEDIA_TYPE, "the body must be application/json");
    }
    byte[] body = exchange.getRequestBody().readNBytes(BODY_BYTES_MAX + 1);
    if (body.length > BODY_BYTES_MAX) {
      throw new Failure(Code.TOO_LARGE, "the body is larger than " + BODY_BYTES_MAX + " bytes");
    }
    request.addJson(body);
    return request;
  }

  /** The server has already refused a query with a malformed escape. */
  private void addQuery(String query) {
    for (String pair : query.split("&", PARAMETERS_MAX + 1)) {
      String[] parts = pair.split("=", 2);
      if (parts.length == 2) {
        add(parts[0], URLDecoder.decode(parts[1], UTF_8));
      }
    }
  }

  private void addJson(byte[] body) {
    try (JsonParser in = JSON.createParser(ObjectReadContext.empty(), body)) {
      if (in.nextToken() == JsonToken.START_OBJECT) {
        while (in.nextToken() == JsonToken.PROPERTY_NAME
            && in.nextToken() == JsonToken.VALUE_STRING) {
          add(in.currentName(), in.getString());
        }
        if (in.currentToken() == JsonToken.END_OBJECT && in.nextToken() == null) {
          return;
        }
      }
    } catch (JacksonException e) {
      // Its message would quote the body, which may contain a password.
      throw bad("the body is not JSON");
    }
    throw bad("the body is not an object of strings");
  }

  private void add(String name, String value) {
    if (parameters.put(name, value) != null || parameters.size() > PARAMETERS_MAX) {
      throw bad("a parameter is repeated, or there are too many");
    }
  }

  static Failure bad(String why) {
    return new Failure(Code.BAD_REQUEST, why);
  }

  /** Whether a parameter is present and not empty. */
  boolean has(String name) {
    return !parameters.getOrDefault(name, "").isEmpty();
  }

  boolean isSet(String name) {
    return parameters.getOrDefault(name, "").equals("1");
  }

  /** A required text, which may be empty. */
  String text(String name) {
    String text = parameters.get(name);
    if (text == null) {
      throw bad(name + " is missing");
    }
    if (!UTF_8.newEncoder().canEncode(text)) {
      throw bad(name + " is not valid Unicode");
    }
    return text;
  }

  /** Optional bytes. */
  ByteString bytes(String name) {
    try {
      return ByteString.copyFrom(Base64.getUrlDecoder().decode(parameters.getOrDefault(name, "")));
    } catch (IllegalArgumentException e) {
      throw bad(name + " is not base64url");
    }
  }

  /** The required key. */
  ByteString key() {
    if (!has("key")) {
      throw bad("key is missing");
    }
    return bytes("key");
  }

  /** A required integer that is not negative. */
  long integer(String name) {
    try {
      long value = Long.parseLong(text(name));
      if (value < 0) {
        throw bad(name + " is negative");
      }
      return value;
    } catch (NumberFormatException e) {
      throw bad(name + " is not an integer");
    }
  }

  long integer(String name, long initial) {
    return has(name) ? integer(name) : initial;
  }

  /** A required revision. Unlike in the API of the cluster, 0 does not mean the newest one. */
  long revision(String name) {
    long revision = integer(name);
    if (revision == 0) {
      throw bad(name + " is 0");
    }
    return revision;
  }

  /** The size of a page, between 1 and {@code max}. */
  int limit(int initial, int max) {
    return (int) Math.max(1, Math.min(max, integer("limit", initial)));
  }

  /** The required id of a member or a lease. */
  long id(String name) {
    try {
      return Long.parseUnsignedLong(text(name), 16);
    } catch (NumberFormatException e) {
      throw bad(name + " is not a hexadecimal id");
    }
  }
}
