package io.quorate.net.tls;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The PEM files that the members and clients of a temporary cluster present and trust. */
public record MutualTls(Path certificate, Path key, Path authority) {
  /** Returns the flags of a member that requires certificates from clients and peers. */
  public List<String> memberFlags() {
    List<String> flags = new ArrayList<>();
    for (String side : List.of("--", "--peer-")) {
      flags.add(side + "cert-file=" + certificate);
      flags.add(side + "key-file=" + key);
      flags.add(side + "trusted-ca-file=" + authority);
      flags.add(side + "client-cert-auth");
    }
    return flags;
  }

  /** Returns the flags of a tool. */
  public List<String> clientFlags() {
    return List.of("--cacert=" + authority, "--cert=" + certificate, "--key=" + key);
  }
}
