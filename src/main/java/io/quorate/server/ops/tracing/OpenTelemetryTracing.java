package io.quorate.server.ops.tracing;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.quorate.net.grpc.MethodTable;
import io.quorate.node.request.ProposalObserver;
import io.quorate.platform.log.FieldLogger;
import io.quorate.server.config.TracingSettings;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;

/**
 * Sends spans of requests to a collector of OpenTelemetry, by its protocol over gRPC. Names and
 * attributes are those of etcd. A request never waits for the collector: if that is slow or away,
 * spans are dropped.
 *
 * <p>Nobody loads this class, and with it the SDK, unless {@code --enable-distributed-tracing} is
 * set.
 */
public final class OpenTelemetryTracing implements RequestTracing {
  /** How many spans may wait for their export; further ones are dropped. */
  private static final int QUEUE_SPANS_MAX = 2_048;

  private static final int BATCH_SPANS_MAX = 512;
  private static final Duration EXPORT_INTERVAL = Duration.ofSeconds(5);
  private static final Duration EXPORT_TIMEOUT = Duration.ofSeconds(10);

  private static final Logger LOG = FieldLogger.of(OpenTelemetryTracing.class);

  private final SdkTracerProvider provider;
  private final Tracer tracer;
  private final ProposalSpans proposals;

  private OpenTelemetryTracing(SdkTracerProvider provider) {
    this.provider = provider;
    this.tracer = provider.get("io.quorate");
    this.proposals = new ProposalSpans(tracer);
  }

  /** Begins to trace; connects to the collector when there are spans. */
  public static RequestTracing start(TracingSettings settings) {
    ExporterLog.install();
    OtlpGrpcSpanExporter exporter;
    try {
      exporter =
          OtlpGrpcSpanExporter.builder()
              .setEndpoint("http://" + settings.address())
              .setTimeout(EXPORT_TIMEOUT)
              .build();
    } catch (IllegalArgumentException e) {
      LOG.atWarn()
          .addKeyValue("address", settings.address())
          .log("--distributed-tracing-address is not a host and port; tracing is off");
      return RequestTracing.NONE;
    }
    LOG.atDebug()
        .addKeyValue("address", settings.address())
        .addKeyValue("service-name", settings.serviceName())
        .addKeyValue("service-instance-id", settings.instanceId())
        .addKeyValue("sampling-rate", settings.samplesPerMillion())
        .log("distributed tracing enabled");
    return new OpenTelemetryTracing(
        SdkTracerProvider.builder()
            .setResource(resource(settings))
            .setSampler(Sampler.parentBased(sampler(settings.samplesPerMillion())))
            .addSpanProcessor(
                BatchSpanProcessor.builder(exporter)
                    .setMaxQueueSize(QUEUE_SPANS_MAX)
                    .setMaxExportBatchSize(BATCH_SPANS_MAX)
                    .setScheduleDelay(EXPORT_INTERVAL)
                    .setExporterTimeout(EXPORT_TIMEOUT)
                    .build())
            .build());
  }

  private static Resource resource(TracingSettings settings) {
    AttributesBuilder attributes =
        Attributes.builder().put(AttributeKey.stringKey("service.name"), settings.serviceName());
    if (!settings.instanceId().isEmpty()) {
      attributes.put(AttributeKey.stringKey("service.instance.id"), settings.instanceId());
    }
    return Resource.create(attributes.build());
  }

  private static Sampler sampler(int perMillion) {
    return perMillion == 0
        ? Sampler.alwaysOff()
        : Sampler.traceIdRatioBased((double) perMillion / TracingSettings.MILLION);
  }

  @Override
  public ProposalObserver proposals() {
    return proposals;
  }

  @Override
  public MethodTable intercept(MethodTable methods) {
    return methods.behind(new CallSpans(tracer));
  }

  @Override
  public CompletionStage<Void> close() {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    provider.shutdown().whenComplete(() -> closed.complete(null));
    return closed;
  }
}
