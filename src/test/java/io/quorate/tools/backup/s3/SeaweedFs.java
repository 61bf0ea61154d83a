package io.quorate.tools.backup.s3;

import io.quorate.platform.freeports.FreePorts;
import io.quorate.testkit.Programs;
import io.quorate.tools.backup.BackupTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;

/**
 * SeaweedFS, a real server that speaks S3, if {@code QUORATE_WEED} names its program or the {@code
 * PATH} has {@code weed}.
 */
public final class SeaweedFs implements AutoCloseable {
  /** The variables with which a command gets access. */
  public static final List<String> ACCESS =
      List.of("AWS_ACCESS_KEY_ID=variable", "AWS_SECRET_ACCESS_KEY=a/secret+key");

  final String endpoint;
  private final Path folder;
  private final Process server;

  /** Starts a server with its files in {@code folder}. */
  public SeaweedFs(Path folder) throws IOException {
    this.folder = folder;
    Path program = Programs.require("weed", "QUORATE_WEED");
    Path identities =
        Files.writeString(
            folder.resolve("identities.json"),
            """
            {"identities": [{"name": "q", "actions": ["Admin", "Read", "List", "Write"],
              "credentials": [{"accessKey": "variable", "secretKey": "a/secret+key"}]}]}
            """);
    List<String> command = new ArrayList<>(List.of(program.toString(), "server", "-s3"));
    command.addAll(List.of("-dir=" + folder, "-ip=127.0.0.1", "-ip.bind=127.0.0.1"));
    command.addAll(List.of("-s3.config=" + identities, "-s3.iam=false", "-s3.port.iceberg=0"));
    command.addAll(List.of("-master.telemetry=false", "-master.volumeSizeLimitMB=1024"));
    command.add("-volume.max=128");
    List<Integer> ports = FreePorts.find(8);
    List<String> services = List.of("s3", "master", "volume", "filer");
    for (int i = 0; i < services.size(); i++) {
      command.add("-%s.port=%d".formatted(services.get(i), ports.get(2 * i)));
      command.add("-%s.port.grpc=%d".formatted(services.get(i), ports.get(2 * i + 1)));
    }
    endpoint = "http://127.0.0.1:" + ports.get(0);
    server =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
  }

  /** Creates the bucket, and waits until it accepts objects. */
  public void awaitBucket() throws IOException {
    TestOptions options = new TestOptions(endpoint, folder).withKey();
    options.target = "s3://" + BucketStandIn.BUCKET + "/probe";
    Bucket bucket = new Bucket(options.build(), SdkClients.PAUSES);
    Awaitility.await()
        .ignoreExceptions()
        .until(() -> bucket.call("", s3 -> s3.listBuckets()) != null);
    // It then keeps each version of an object, as for Object Lock at AWS.
    bucket.call(
        "",
        s3 ->
            s3.createBucket(
                to -> to.bucket(BucketStandIn.BUCKET).objectLockEnabledForBucket(true)));
    // It accepts objects only once its volume server has registered.
    BackupTarget probe = S3Target.open(options.build());
    Awaitility.await()
        .ignoreExceptions()
        .untilAsserted(() -> probe.write(UUID.randomUUID().toString(), out -> out.write(1)));
  }

  /** The flags of a backup target in its bucket. */
  public List<String> targetFlags() {
    return List.of("--target=s3://" + BucketStandIn.BUCKET + "/q", "--s3-endpoint=" + endpoint);
  }

  @Override
  public void close() {
    server.destroyForcibly().onExit().join();
  }
}
