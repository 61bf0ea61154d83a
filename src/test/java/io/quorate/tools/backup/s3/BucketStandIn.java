package io.quorate.tools.backup.s3;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * A stand-in on loopback for S3, STS and a metadata service, for what a real server does not do on
 * request: it answers as scripted, and lists two entries a page. Its bucket has Object Lock, and as
 * in MinIO, the prefix of a list of uploads is a whole key. It checks no signature; {@link
 * S3ServerTest} uses a real server for that.
 */
final class BucketStandIn implements AutoCloseable {
  static final String BUCKET = "backups";
  private static final int PAGE_ENTRIES = 2;
  private static final String WRITE_ID = "x-amz-meta-quorate-write";

  enum Call {
    LIST,
    GET,
    HEAD,
    PUT,
    DELETE,
    CREATE,
    PART,
    COMPLETE,
    ABORT,
    LIST_UPLOADS,
    LIST_PARTS,
    STS,
    METADATA
  }

  record Request(
      Call call, String path, String key, Map<String, String> query, Headers headers, byte[] body) {
    String header(String name) {
      return headers.getFirst(name);
    }

    /** The id of the access key that has signed the request. */
    String keyId() {
      return header("Authorization").replaceAll(".*Credential=([^/]*)/.*", "$1");
    }
  }

  record Response(int status, Map<String, String> headers, byte[] body) {
    static Response of(int status, String body) {
      return new Response(status, Map.of(), body.getBytes(StandardCharsets.UTF_8));
    }

    static Response error(int status, String code) {
      return of(status, "<Error><Code>" + code + "</Code><Message>No</Message></Error>");
    }
  }

  interface Script {
    Response answer(Request request) throws Exception;
  }

  record Upload(String key, Instant begin, Instant lastPart, Map<Integer, byte[]> parts) {}

  final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
  final NavigableMap<String, Upload> uploads = new ConcurrentSkipListMap<>();
  final List<Request> requests = new CopyOnWriteArrayList<>();
  private final Map<String, String> writeIds = new ConcurrentHashMap<>();
  private final Map<Call, Queue<Script>> scripts = new ConcurrentHashMap<>();
  private final AtomicInteger serial = new AtomicInteger();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;

  BucketStandIn() throws IOException {
    this(HttpServer.create());
  }

  private BucketStandIn(HttpServer server) throws IOException {
    this.server = server;
    server.bind(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  static BucketStandIn withTls(SSLContext context) throws IOException {
    HttpsServer server = HttpsServer.create();
    server.setHttpsConfigurator(new HttpsConfigurator(context));
    return new BucketStandIn(server);
  }

  int port() {
    return server.getAddress().getPort();
  }

  String url() {
    return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:" + port();
  }

  /** Lets a script answer one such call, after those before it; usual answers follow. */
  void once(Call call, Script script) {
    scripts.computeIfAbsent(call, first -> new ConcurrentLinkedQueue<>()).add(script);
  }

  void answer(Call call, Response... responses) {
    Arrays.stream(responses).forEach(response -> once(call, request -> response));
  }

  List<Request> requests(Call call) {
    return requests.stream().filter(request -> request.call() == call).toList();
  }

  Request last() {
    return requests.get(requests.size() - 1);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Request request = request(exchange);
      requests.add(request);
      Script script = scripts.getOrDefault(request.call(), new ConcurrentLinkedQueue<>()).poll();
      Response response = script == null ? usual(request) : script.answer(request);
      response.headers().forEach(exchange.getResponseHeaders()::add);
      boolean isEmpty = response.body().length == 0 || request.call() == Call.HEAD;
      exchange.sendResponseHeaders(response.status(), isEmpty ? -1 : response.body().length);
      if (!isEmpty) {
        exchange.getResponseBody().write(response.body());
      }
    } catch (Exception e) {
      throw new IOException("the connection ends without a response", e);
    }
  }

  private static Request request(HttpExchange exchange) throws IOException {
    byte[] body = exchange.getRequestBody().readAllBytes();
    String path = exchange.getRequestURI().getPath();
    boolean isVirtual = exchange.getRequestHeaders().getFirst("Host").startsWith(BUCKET + ".");
    String key = path.replaceFirst(isVirtual ? "^/" : "^/[^/]*/?", "");
    Map<String, String> query = query(exchange.getRequestURI().getQuery());
    boolean isOfUpload = query.containsKey("uploadId");
    boolean isOfUploads = query.containsKey("uploads");
    Call call =
        switch (exchange.getRequestMethod()) {
          case "PUT" -> isOfUpload ? Call.PART : Call.PUT;
          case "DELETE" -> isOfUpload ? Call.ABORT : Call.DELETE;
          case "POST" -> isOfUpload ? Call.COMPLETE : isOfUploads ? Call.CREATE : Call.STS;
          case "HEAD" -> Call.HEAD;
          default ->
              isOfUpload
                  ? Call.LIST_PARTS
                  : isOfUploads ? Call.LIST_UPLOADS : key.isEmpty() ? Call.LIST : Call.GET;
        };
    if (call == Call.STS) {
      query = query(new String(body, StandardCharsets.UTF_8));
    }
    call = path.startsWith("/latest/") ? Call.METADATA : call;
    return new Request(call, path, key, query, exchange.getRequestHeaders(), body);
  }

  private static Map<String, String> query(String text) {
    Map<String, String> query = new TreeMap<>();
    for (String pair : text == null ? new String[0] : text.split("&")) {
      String[] sides = pair.split("=", 2);
      query.put(sides[0], sides.length > 1 ? sides[1] : "");
    }
    return query;
  }

  /** Does what the request asks for. */
  Response usual(Request request) throws IOException {
    String key = request.key();
    String id = request.query().get("uploadId");
    if (id != null && !uploads.containsKey(id)) {
      return Response.error(404, "NoSuchUpload");
    }
    if (request.header(WRITE_ID) != null) {
      writeIds.put(key, request.header(WRITE_ID));
    }
    return switch (request.call()) {
      case LIST -> list(request.query());
      case GET -> get(request);
      case HEAD ->
          objects.containsKey(key)
              ? new Response(200, Map.of(WRITE_ID, writeIds.get(key)), new byte[0])
              : Response.of(404, "");
      case PUT, PART -> put(request, id);
      case DELETE -> Response.of(objects.remove(key) == null ? 404 : 204, "");
      case CREATE -> {
        String begun = begin(key, Instant.now(), Instant.now());
        yield xml("InitiateMultipartUploadResult", tag("UploadId", begun));
      }
      case COMPLETE -> complete(uploads.remove(id));
      case ABORT -> Response.of(uploads.remove(id) == null ? 404 : 204, "");
      case LIST_UPLOADS -> listUploads(request.query());
      case LIST_PARTS ->
          xml("ListPartsResult", tag("Part", tag("LastModified", uploads.get(id).lastPart())));
      case STS -> session(request, Instant.now().plusSeconds(3600));
      case METADATA -> metadata(request.path());
    };
  }

  /** Begins an upload, and returns its id. */
  String begin(String key, Instant begin, Instant lastPart) {
    String id = "u%03d".formatted(serial.incrementAndGet());
    uploads.put(id, new Upload(key, begin, lastPart, new ConcurrentSkipListMap<>()));
    return id;
  }

  /** The answer of STS: the key {@code session-1}, then {@code session-2}, and so on. */
  Response session(Request request, Instant expiry) {
    String action = request.query().get("Action");
    String key =
        tag("AccessKeyId", "session-" + requests(Call.STS).size())
            + tag("SecretAccessKey", "s")
            + tag("SessionToken", "t")
            + tag("Expiration", expiry);
    return xml(action + "Response", tag(action + "Result", tag("Credentials", key)));
  }

  private static Response metadata(String path) {
    String key =
        """
        {"AccessKeyId": "%s", "SecretAccessKey": "s", "Token": "t", "Expiration": "%s"}\
        """
            .formatted(path.replaceAll(".*/", ""), Instant.now().plusSeconds(3600));
    return Response.of(200, path.matches(".*/(instance|container)") ? key : "instance");
  }

  private Response put(Request request, String id) {
    if (!Md5Utils.md5AsBase64(request.body()).equals(request.header("Content-MD5"))) {
      return Response.error(400, "InvalidRequest");
    }
    if (id == null) {
      objects.put(request.key(), request.body());
    } else {
      int number = Integer.parseInt(request.query().get("partNumber"));
      uploads.get(id).parts().put(number, request.body());
    }
    return new Response(200, Map.of("ETag", "\"tag\""), new byte[0]);
  }

  private Response complete(Upload upload) {
    ByteArrayOutputStream whole = new ByteArrayOutputStream();
    upload.parts().values().forEach(whole::writeBytes);
    objects.put(upload.key(), whole.toByteArray());
    return xml("CompleteMultipartUploadResult", tag("ETag", "tag"));
  }

  private Response get(Request request) {
    byte[] object = objects.get(request.key());
    if (object == null) {
      return Response.error(404, "NoSuchKey");
    }
    String[] range = request.header("Range").substring("bytes=".length()).split("-", 2);
    int from = Integer.parseInt(range[0]);
    if (from >= object.length) {
      return Response.error(416, "InvalidRange");
    }
    int to = Math.min(object.length, Integer.parseInt(range[1]) + 1);
    String sent = "bytes %d-%d/%d".formatted(from, to - 1, object.length);
    return new Response(206, Map.of("Content-Range", sent), Arrays.copyOfRange(object, from, to));
  }

  private Response list(Map<String, String> query) {
    String after = query.getOrDefault("start-after", "");
    List<String> rest =
        objects.tailMap(query.getOrDefault("continuation-token", after), false).keySet().stream()
            .filter(key -> key.startsWith(query.get("prefix")))
            .toList();
    String entries =
        rest.stream()
            .limit(PAGE_ENTRIES)
            .map(key -> tag("Contents", tag("Key", key)))
            .collect(Collectors.joining());
    return xml("ListBucketResult", entries + truncation(rest, "NextContinuationToken"));
  }

  private Response listUploads(Map<String, String> query) {
    String prefix = query.getOrDefault("prefix", "");
    List<String> rest =
        uploads.tailMap(query.getOrDefault("upload-id-marker", ""), false).keySet().stream()
            .filter(id -> prefix.isEmpty() || uploads.get(id).key().equals(prefix))
            .toList();
    StringBuilder entries = new StringBuilder();
    for (String id : rest.stream().limit(PAGE_ENTRIES).toList()) {
      Upload upload = uploads.get(id);
      String begin = tag("Initiated", upload.begin());
      entries.append(tag("Upload", tag("Key", upload.key()) + tag("UploadId", id) + begin));
    }
    return xml("ListMultipartUploadsResult", entries + truncation(rest, "NextUploadIdMarker"));
  }

  private static String truncation(List<String> rest, String marker) {
    return rest.size() > PAGE_ENTRIES
        ? tag("IsTruncated", true) + tag(marker, rest.get(PAGE_ENTRIES - 1))
        : tag("IsTruncated", false);
  }

  static Response xml(String root, String content) {
    return Response.of(200, tag(root, content));
  }

  static String tag(String name, Object content) {
    return "<" + name + ">" + content + "</" + name + ">";
  }

  @Override
  public void close() {
    threads.shutdownNow();
    server.stop(0);
  }
}
