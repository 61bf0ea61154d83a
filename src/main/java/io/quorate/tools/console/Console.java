package io.quorate.tools.console;

import com.sun.net.httpserver.HttpServer;
import io.quorate.base.IpAddresses;
import io.quorate.base.Url;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.CommandLine;
import io.quorate.tools.ctl.session.GlobalFlags;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.session.Session.Standard;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;

/** A running console. */
public final class Console implements AutoCloseable {
  /** The flags that {@code ctl} does not have. */
  static final List<Flag> FLAGS =
      List.of(
          Flag.isSet("allow-writes", "allow changes of keys, and maintenance"),
          Flag.text("listen", "loopback address of the page").by("127.0.0.1"),
          Flag.number("port", "port of the page; 0 for a free one, as when the default is taken")
              .by("2378"));

  private static final int PORT_MAX = 65_535;
  private static final int REQUEST_THREADS_MAX = LiveChanges.STREAMS_MAX + 16;
  private static final int MEMBER_THREADS_MAX = 16;

  private final Guard guard = new Guard();
  private final Workers requests = new Workers("console-request", REQUEST_THREADS_MAX);
  private final Workers members = new Workers("console-member", MEMBER_THREADS_MAX);
  private final HttpServer server;
  private final Login login;
  private final Monitor monitor;

  private Console(HttpServer server, Login login) {
    this.server = server;
    this.login = login;
    this.monitor = new Monitor(login, members);
    server.createContext("/", new Routes(guard, login, monitor, members));
    server.setExecutor(requests);
    server.start();
    monitor.start();
  }

  /**
   * Starts a console within another program, with the flags of the command and without variables.
   * Does not wait for the cluster.
   *
   * @throws CommandException if a flag is wrong, or the port is taken
   */
  public static Console start(String... flags) {
    CommandLine line = commandLine(List.of(flags));
    if (!List.of().equals(line.parse())) {
      throw CommandException.badArguments("the console takes only flags");
    }
    Output nowhere = new Output(OutputStream.nullOutputStream());
    return start(line, new Standard(InputStream.nullInputStream(), nowhere, nowhere, Map.of()));
  }

  /** A command line of {@code ctl} with the flags of the console; not parsed yet. */
  static CommandLine commandLine(List<String> arguments) {
    Command root =
        Command.of("console", "", (session, none) -> {}, GlobalFlags.ALL.toArray(Flag[]::new));
    CommandLine line = CommandLine.find(root, arguments);
    line.flags().add(FLAGS);
    return line;
  }

  static Console start(CommandLine parsed, Standard standard) {
    Flags flags = parsed.flags();
    InetSocketAddress address = address(flags);
    Login login;
    try {
      login =
          new Login(
              new Session(parsed, standard).connector().target(), flags.isSet("allow-writes"));
    } catch (IllegalArgumentException e) {
      throw CommandException.badArguments(String.valueOf(e.getMessage()));
    }
    try {
      return new Console(listen(address, flags.isGiven("port")), login);
    } catch (IOException e) {
      login.close();
      throw new CommandException(
          Exit.ERROR, "cannot listen on " + authority(address) + ": " + e.getMessage());
    }
  }

  private static InetSocketAddress address(Flags flags) {
    long port = flags.number("port");
    if (port < 0 || port > PORT_MAX) {
      throw CommandException.badArguments("--port must be between 0 and " + PORT_MAX);
    }
    String host = Url.unbracketed(flags.text("listen"));
    if (host.equals("localhost")) {
      return new InetSocketAddress(InetAddress.getLoopbackAddress(), (int) port);
    }
    // Only an address, so that no name is looked up.
    if (IpAddresses.canonical(host).isPresent()) {
      InetSocketAddress address = new InetSocketAddress(host, (int) port);
      if (!address.isUnresolved() && address.getAddress().isLoopbackAddress()) {
        return address;
      }
    }
    throw CommandException.badArguments(
        "--listen must be a loopback address without a port, since the page has no TLS;"
            + " use a tunnel to reach it from another machine");
  }

  private static HttpServer listen(InetSocketAddress address, boolean isPortGiven)
      throws IOException {
    try {
      return HttpServer.create(address, 0);
    } catch (BindException e) {
      if (isPortGiven) {
        throw e;
      }
      return HttpServer.create(new InetSocketAddress(address.getAddress(), 0), 0);
    }
  }

  private static String authority(InetSocketAddress address) {
    String host = address.getAddress().getHostAddress();
    return (host.contains(":") ? "[::1]" : host) + ":" + address.getPort();
  }

  /** The scheme, host and port of the page. */
  public URI origin() {
    return URI.create("http://" + authority(server.getAddress()));
  }

  /** The secret that gives access to the cluster through this console. */
  public String token() {
    return guard.token();
  }

  /** The URL that opens the page. */
  public URI url() {
    return URI.create(origin() + "/#token=" + token());
  }

  @Override
  public void close() {
    server.stop(0);
    monitor.close();
    requests.close();
    members.close();
    login.close();
  }
}
