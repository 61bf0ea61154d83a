package io.quorate.server.ops.audit;

import com.google.protobuf.ByteString;
import io.quorate.net.grpc.EncodedMessage;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.GrpcStatus;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.x509.CertificateNames;
import io.quorate.node.config.StartException;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.metrics.MetricsText;
import io.quorate.platform.threads.Daemons;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.server.config.AuditSettings;
import io.quorate.server.ops.log.RotatedFiles;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The audit log of a member: a JSON line for each change, administrative call and refusal. It is
 * best effort, so no call waits for it or fails because of it. Thread-safe.
 */
public final class AuditLog implements MetricsSource {
  /** Lines are written in batches, so that no call has to wake a thread. */
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(100);

  /** How long a stop waits for the disk. */
  private static final Duration CLOSE_MAX = Duration.ofSeconds(5);

  /** The number of the header in all responses that have one. */
  private static final int HEADER = 1;

  /** Where a TLS session keeps the name in its certificate. */
  private static final String CERTIFICATE = AuditLog.class.getName();

  private static final Logger LOG = FieldLogger.of(AuditLog.class);

  /**
   * @param user empty if nobody is known to have logged in
   */
  record Request(RequestContext context, String user, Subject subject, int bytes, long startNanos) {
    Request about(Subject other, int otherBytes) {
      return new Request(context, user, other, otherBytes, startNanos);
    }
  }

  /**
   * @param response the response or its first part, if it is known
   */
  record Result(Outcome outcome, GrpcStatus status, @Nullable FramedMessage response, long bytes) {}

  private final boolean reads;
  private final List<ByteString> excluded;
  private final AuditFile file;
  private final ScheduledExecutorService writer;

  private AuditLog(AuditSettings settings, AuditFile file, ScheduledExecutorService writer) {
    this.reads = settings.reads();
    this.excluded = settings.excludedKeys().stream().map(ByteString::copyFromUtf8).toList();
    this.file = file;
    this.writer = writer;
  }

  /** Opens or creates the file; a member that cannot do so does not start. */
  public static AuditLog open(AuditSettings settings) throws StartException {
    ScheduledExecutorService writer =
        Executors.newSingleThreadScheduledExecutor(Daemons.named("quorate-audit"));
    // Compression must not delay the writer. This thread ends when it is idle.
    Executor cleaner =
        new ThreadPoolExecutor(
            0,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(1),
            Daemons.named("quorate-audit"),
            new ThreadPoolExecutor.DiscardPolicy());
    RotatedFiles old =
        new RotatedFiles(settings.file(), settings.rotation(), Clock.systemUTC(), cleaner);
    AuditFile file = new AuditFile(settings.file(), settings.rotation().bytesMax(), old);
    try {
      file.prepare();
    } catch (IOException e) {
      writer.shutdown();
      throw new StartException(
          "cannot open the audit log " + settings.file() + ": " + FileErrors.reason(e), e);
    }
    long millis = WRITE_INTERVAL.toMillis();
    var _ =
        writer.scheduleWithFixedDelay(
            () -> file.flush(false), millis, millis, TimeUnit.MILLISECONDS);
    return new AuditLog(settings, file, writer);
  }

  /**
   * An interceptor for the methods of a member.
   *
   * @param users the name of the user who has logged in; empty if nobody has
   * @param txnOpsMax how many operations one list of a transaction may have
   */
  public MethodTable.Interceptor interceptor(
      Function<RequestContext, String> users, long txnOpsMax) {
    return new AuditedCalls(this, users, txnOpsMax);
  }

  /** Writes and syncs what is queued, for at most {@link #CLOSE_MAX}. Call it once. */
  public CompletionStage<Void> close() {
    return CompletableFuture.runAsync(() -> file.flush(true), writer)
        .completeOnTimeout(null, CLOSE_MAX.toMillis(), TimeUnit.MILLISECONDS)
        .thenRun(writer::shutdown);
  }

  /** The heap of the lines that wait. Other load never displaces them. */
  public long heapBytes() {
    return file.queueBytes();
  }

  boolean covers(Subject subject, Outcome outcome) {
    return reads || !subject.isRead() || outcome == Outcome.REFUSED;
  }

  void add(Request request, String user, Result result) {
    try {
      AuditLine line = line(request, user, result);
      if (result.outcome() == Outcome.REFUSED) {
        file.addRefusal(line.finish());
      } else if (!line.isWithin(excluded)) {
        file.add(line.finishWithAllWrites());
      }
    } catch (RuntimeException e) {
      // This may be the thread that applies entries, whose failure would stop the member.
      file.drop();
      LOG.atError()
          .addKeyValue("method", request.context().path())
          .setCause(e)
          .log("cannot describe a call for the audit log");
    }
  }

  private static AuditLine line(Request request, String user, Result result) {
    RequestContext.Peer client = request.context().peer();
    AuditLine line =
        new AuditLine(Instant.now())
            .word("method", request.context().path())
            .text("user", user)
            .text("certificate", certificateName(client.tls()))
            .text("remote", client.address())
            .word("outcome", result.outcome().word())
            .word("status", result.status().code().name())
            .text("error", Outcome.safeText(result.status()))
            .number("request_bytes", request.bytes())
            .number("response_bytes", result.bytes())
            .number("duration_us", (System.nanoTime() - request.startNanos()) / 1000);
    FramedMessage response = result.response();
    long revision = response == null ? 0 : revision(EncodedMessage.of(response));
    if (revision != 0) {
      line.number("revision", revision);
    }
    request.subject().details().addTo(line, response == null ? null : EncodedMessage.of(response));
    return line;
  }

  private static long revision(EncodedMessage response) {
    return response.seek(HEADER).message().seek(ResponseHeader.REVISION_FIELD_NUMBER).number();
  }

  /** The common name in the client's certificate; empty if there is none. */
  private static String certificateName(@Nullable SSLSession tls) {
    if (tls == null) {
      return "";
    }
    if (tls.getValue(CERTIFICATE) instanceof String known) {
      return known;
    }
    String name;
    try {
      name = CertificateNames.commonName((X509Certificate) tls.getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException | CertificateException none) {
      name = "";
    }
    tls.putValue(CERTIFICATE, name);
    return name;
  }

  @Override
  public void writeTo(MetricsText page) {
    page.counter("quorate_audit_lines_total", "Lines written to the audit log.", file.written());
    page.counter(
        "quorate_audit_dropped_lines_total", "Lines missing from the audit log.", file.dropped());
  }
}
