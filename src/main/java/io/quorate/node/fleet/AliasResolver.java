package io.quorate.node.fleet;

import com.typesafe.config.Config;
import io.quorate.base.Url;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.Actor;
import org.apache.pekko.io.SimpleDnsCache;
import org.apache.pekko.io.SimpleDnsManager;
import org.apache.pekko.io.dns.AAAARecord;
import org.apache.pekko.io.dns.ARecord;
import org.apache.pekko.io.dns.CachePolicy;
import org.apache.pekko.io.dns.DnsProtocol;
import org.apache.pekko.io.dns.ResourceRecord;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The resolver of the fleet's actor system: that of the JVM, with its cache, which is asked for the
 * host behind a {@link HostAlias}. Blocks.
 */
public final class AliasResolver extends AbstractActor {
  /** Names the resolver to Pekko; see {@code quorate-fleet.conf}. */
  @SuppressWarnings("deprecation") // Pekko has no other place for a resolver
  public static final class Provider implements org.apache.pekko.io.DnsProvider {
    /** Called by Pekko. */
    public Provider() {}

    @Override
    public Class<? extends Actor> actorClass() {
      return AliasResolver.class;
    }

    @Override
    public Class<? extends Actor> managerClass() {
      return SimpleDnsManager.class;
    }
  }

  /** Called by Pekko. */
  public AliasResolver(SimpleDnsCache unusedCache, Config unusedConfig) {}

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(DnsProtocol.Resolve.class, asked -> getSender().tell(resolve(asked), getSelf()))
        .build();
  }

  private static DnsProtocol.Resolved resolve(DnsProtocol.Resolve asked) {
    String name = asked.name();
    CachePolicy.Ttl ttl = CachePolicy.Ttl$.MODULE$.never();
    List<ResourceRecord> records = new ArrayList<>();
    for (InetAddress address : addresses(Url.unbracketed(HostAlias.hostOf(name)))) {
      records.add(
          address instanceof Inet6Address ipv6
              ? new AAAARecord(name, ttl, ipv6)
              : new ARecord(name, ttl, address));
    }
    return new DnsProtocol.Resolved(
        name,
        CollectionConverters.asScala(records).toList(),
        CollectionConverters.asScala(List.<ResourceRecord>of()).toList());
  }

  private static List<InetAddress> addresses(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      return List.of();
    }
  }
}
