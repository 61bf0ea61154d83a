package io.quorate.tools.bench;

import io.quorate.net.tls.CertificateAuthority;
import io.quorate.net.tls.MutualTls;
import io.quorate.platform.files.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The clusters that run, with their data in one folder. Thread-safe, since a signal may close it at
 * any time.
 */
final class RunningClusters implements AutoCloseable {
  private final Path folder;
  private final int members;
  private final Optional<MutualTls> certificate;
  private final List<MeasuredCluster> running = new ArrayList<>();
  private int started;
  private boolean isClosed;

  /**
   * Creates the folder.
   *
   * @param parent the folder in which to create it
   * @param members the number of members of each cluster
   * @param isTls whether clients and members use TLS
   */
  RunningClusters(Path parent, int members, boolean isTls) throws IOException {
    this.folder = Files.createTempDirectory(parent, "data-");
    this.members = members;
    this.certificate = isTls ? Optional.of(issue(folder)) : Optional.empty();
  }

  private static MutualTls issue(Path folder) throws IOException {
    try {
      CertificateAuthority authority = new CertificateAuthority("bench CA", Duration.ofDays(2));
      return authority.issueRsa("bench", List.of(MeasuredCluster.HOST)).writeTo(folder, "bench");
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot create a certificate: " + e.getMessage(), e);
    }
  }

  /** Starts a new cluster, and returns at once. */
  synchronized MeasuredCluster start(Server server) throws IOException {
    if (isClosed) {
      throw new IOException("the run was stopped");
    }
    Path data = folder.resolve("cluster-" + started++);
    MeasuredCluster cluster = new MeasuredCluster(server, members, data, certificate);
    running.add(cluster);
    return cluster;
  }

  /** Whether a signal has ended the run. */
  synchronized boolean isClosed() {
    return isClosed;
  }

  /** Stops a cluster and deletes its data. */
  synchronized void stop(MeasuredCluster cluster) throws IOException {
    cluster.close();
    running.remove(cluster);
    FileTrees.delete(cluster.folder());
  }

  /** Stops all clusters and deletes their data. */
  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    running.forEach(MeasuredCluster::close);
    running.clear();
    FileTrees.delete(folder);
  }
}
