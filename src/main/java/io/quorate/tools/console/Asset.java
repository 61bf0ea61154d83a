package io.quorate.tools.console;

import io.quorate.tools.console.Failure.Code;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;

/** The static files of the page, from the class path. They contain no data, so they are public. */
final class Asset {
  private static final Pattern OWN = Pattern.compile("(/[\\w-]+){1,2}\\.\\w+");
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");

  private Asset() {}

  /** The media type of the file at {@code path}. */
  static String type(String path) {
    String type = TYPES.get(path.substring(path.lastIndexOf('.') + 1));
    if (type == null || !OWN.matcher(path).matches()) {
      throw missing();
    }
    return type + "; charset=utf-8";
  }

  /** Reads the file at a path that has a {@link #type}. */
  static byte[] read(String path) throws IOException {
    try (InputStream in = open(resource(path))) {
      return in.readAllBytes();
    }
  }

  private static String resource(String path) throws IOException {
    return switch (path) {
      case "/lib/preact.js" ->
          folder("_static", "org.mvnpm", "htm") + "preact/standalone.module.js";
      case "/lib/uplot.js" -> folder("webjars", "org.webjars.npm", "uplot") + "dist/uPlot.esm.js";
      case "/lib/uplot.css" -> folder("webjars", "org.webjars.npm", "uplot") + "dist/uPlot.min.css";
      default -> "/io/quorate/tools/console" + path;
    };
  }

  /** The folder of a library within its jar, which is named after its version. */
  private static String folder(String kind, String group, String artifact) throws IOException {
    Properties pom = new Properties();
    try (InputStream in = open("/META-INF/maven/" + group + "/" + artifact + "/pom.properties")) {
      pom.load(in);
    }
    return "/META-INF/resources/" + kind + "/" + artifact + "/" + pom.getProperty("version") + "/";
  }

  private static InputStream open(String resource) {
    InputStream in = Asset.class.getResourceAsStream(resource);
    if (in == null) {
      throw missing();
    }
    return in;
  }

  private static Failure missing() {
    return new Failure(Code.NO_ROUTE, "no such file");
  }
}
