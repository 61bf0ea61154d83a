package io.quorate.server.bootstrap.registry;

import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.TlsFiles;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.platform.log.FieldLogger;
import io.quorate.server.config.RegistrySettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Registers a founder of a cluster, and waits until there are as many as the registry asks for.
 * Blocks. Not thread-safe.
 */
public final class RegistryBootstrap {
  /** The pause before the registry is read again while founders are missing. */
  private static final Duration POLL = Duration.ofSeconds(1);

  /** The longest pause before a failed request is repeated. Pauses double, from two seconds on. */
  private static final Duration RETRY_MAX = Duration.ofSeconds(16);

  private static final Logger LOG = FieldLogger.of(RegistryBootstrap.class);

  private final RegistrySettings settings;
  private final RegistryKeys keys;
  private final MemberIdentity self;
  private final String urls;
  private final CompletableFuture<?> stop;
  private int found = -1;

  /**
   * The bootstrap of one founder.
   *
   * @param self its identity in a cluster of its own
   * @param peerUrls its peer URLs
   * @param stop completes when the process has to stop
   */
  public RegistryBootstrap(
      RegistrySettings settings,
      MemberIdentity self,
      List<EtcdUrl> peerUrls,
      CompletionStage<?> stop) {
    this.settings = settings;
    this.keys = RegistryKeys.of(settings.token());
    this.self = self;
    this.urls =
        peerUrls.stream()
            .map(url -> self.name() + "=" + url)
            .sorted()
            .collect(Collectors.joining(","));
    this.stop = stop.toCompletableFuture();
  }

  /**
   * Waits until the cluster is complete; retries for ever while the registry does not answer.
   *
   * @return the identity of this member in the cluster
   * @throws StartException if the registry has no place for this member, or wrong values
   * @throws CancellationException when {@code stop} completes
   */
  public DataDir.Owner join() throws StartException {
    try (Client client = open()) {
      Duration pause = POLL;
      while (true) {
        try {
          Optional<DataDir.Owner> owner = tryToJoin(client);
          if (owner.isPresent()) {
            return owner.get();
          }
          pause = POLL;
        } catch (CompletionException e) {
          pause =
              pause.multipliedBy(2).compareTo(RETRY_MAX) < 0 ? pause.multipliedBy(2) : RETRY_MAX;
          LOG.atWarn()
              .addKeyValue("discovery-endpoints", settings.endpoints())
              .addKeyValue("backoff", pause)
              .addKeyValue("error", String.valueOf(e.getCause()))
              .log("retry connecting to discovery service");
        }
        await(
            new CompletableFuture<Boolean>()
                .completeOnTimeout(true, pause.toMillis(), TimeUnit.MILLISECONDS));
      }
    }
  }

  private Client open() throws StartException {
    try {
      RegistrySettings.Security security = settings.security();
      TlsFiles tls =
          new TlsFiles(
              security.trusted(),
              security.certificate().map(own -> new TlsFiles.Identity(own.chain(), own.key())),
              Optional.empty(),
              security.verifies());
      ClientBuilder builder =
          tls.client(
                  settings.endpoints().stream()
                      .map(url -> Endpoint.parse(url, !tls.isDefault()))
                      .toList())
              .callTimeout(settings.requestTimeout())
              .attemptTimeout(settings.requestTimeout());
      if (settings.login().isPresent()) {
        RegistrySettings.Login login = settings.login().get();
        builder = builder.user(login.user(), login.password());
      }
      return builder.open();
    } catch (IllegalArgumentException e) {
      throw Founders.refused(String.valueOf(e.getMessage()));
    }
  }

  /** One round: registers this member if necessary. Empty while founders are missing. */
  private Optional<DataDir.Owner> tryToJoin(Client client) throws StartException {
    String key = keys.member(self.memberId());
    Founders founders = read(client);
    founders.checkRoomFor(key);
    if (!founders.has(key, urls)) {
      await(client.put(key, urls));
      LOG.atInfo().addKeyValue("key", key).addKeyValue("urls", urls).log("registered this member");
      founders = read(client);
      founders.checkRoomFor(key);
    }
    if (founders.isComplete()) {
      SortedMap<String, List<EtcdUrl>> cluster = founders.initialCluster();
      LOG.atInfo().addKeyValue("cluster", cluster).log("discovery joined cluster successfully");
      return Optional.of(
          new DataDir.Owner(
              MemberIdentity.of(self.name(), cluster, settings.token()),
              MemberIdentity.initialMembers(cluster, settings.token())));
    }
    if (found != founders.all().size()) {
      found = founders.all().size();
      LOG.atInfo()
          .addKeyValue("cluster-size", founders.size())
          .addKeyValue("found-peers", found)
          .log("waiting for peers from discovery service");
    }
    return Optional.empty();
  }

  private Founders read(Client client) throws StartException {
    Optional<KeyValue> size = await(client.get(keys.size()));
    if (size.isEmpty()) {
      throw Founders.refused("discovery: size key not found");
    }
    List<Founders.Founder> all =
        await(client.range(Range.prefix(keys.members()))).kvs().stream()
            .map(kv ->
                new Founders.Founder(kv.keyText(), kv.valueText().strip(), kv.createRevision()))
            .filter(RegistryBootstrap::isValid)
            .toList();
    return new Founders(Founders.sizeOf(size.get().valueText()), all);
  }

  private static boolean isValid(Founders.Founder founder) {
    boolean valid = founder.urls().contains("=");
    if (!valid) {
      LOG.atWarn()
          .addKeyValue("key", founder.key())
          .addKeyValue("urls", founder.urls())
          .log("invalid peer info returned from discovery service");
    }
    return valid;
  }

  /** Waits for {@code stage}, or until the process has to stop. */
  private <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> answer = stage.toCompletableFuture();
    CompletableFuture.anyOf(answer, stop).join();
    if (stop.isDone()) {
      throw new CancellationException("stopped while waiting for the other initial members");
    }
    return answer.join();
  }
}
