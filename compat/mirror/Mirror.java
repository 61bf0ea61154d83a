import com.sun.net.httpserver.BasicAuthenticator;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;

/** Serves a Maven repository to the user of {@code settings.xml}. */
final class Mirror {
  public static void main(String[] args) throws IOException {
    System.setProperty("sun.net.httpserver.nodelay", "true");
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 8081), 0);
    server
        .createContext("/", SimpleFileServer.createFileHandler(Path.of(args[0])))
        .setAuthenticator(
            new BasicAuthenticator("company") {
              @Override
              public boolean checkCredentials(String user, String password) {
                return user.equals("tester") && password.equals("example");
              }
            });
    server.start();
  }
}
