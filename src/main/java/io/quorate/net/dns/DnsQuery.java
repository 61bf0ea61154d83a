package io.quorate.net.dns;

import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import javax.naming.Context;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;
import org.jspecify.annotations.Nullable;

/** Asks a DNS server through JNDI. Blocks for a few seconds at most. */
public final class DnsQuery {
  /** The time-out of the first try; it doubles with each one. */
  private static final String TIMEOUT_MILLIS = "1000";

  private static final String TRIES = "3";

  /** The maximum number of records for a name; further ones are ignored. */
  private static final int RECORDS_MAX = 256;

  private DnsQuery() {}

  /**
   * The records of {@code name} that have {@code type}, such as {@code SRV}.
   *
   * @param url the server, as a URL of JNDI; {@code dns:} for those of the system
   */
  // BanJNDI guards against directories that return objects; DNS returns only text.
  @SuppressWarnings({"BanJNDI", "JdkObsolete"})
  public static List<String> records(String url, String name, String type) throws NamingException {
    Hashtable<String, String> environment = new Hashtable<>();
    environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
    environment.put(Context.PROVIDER_URL, url);
    environment.put("com.sun.jndi.dns.timeout.initial", TIMEOUT_MILLIS);
    environment.put("com.sun.jndi.dns.timeout.retries", TRIES);
    List<String> records = new ArrayList<>();
    InitialDirContext context = new InitialDirContext(environment);
    try {
      @Nullable Attribute found = context.getAttributes(name, new String[] {type}).get(type);
      if (found != null) {
        NamingEnumeration<?> all = found.getAll();
        while (all.hasMore() && records.size() < RECORDS_MAX) {
          records.add(String.valueOf(all.next()));
        }
      }
    } finally {
      context.close();
    }
    return records;
  }
}
