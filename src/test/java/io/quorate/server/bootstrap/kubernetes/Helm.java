package io.quorate.server.bootstrap.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.discovery.StubKubernetes;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ProgramRunner.Result;
import io.quorate.testkit.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs Helm and the programs around it, from the folder in {@code QUORATE_KUBERNETES} or from PATH.
 * Skips the test if one is missing. They get an empty environment with their own home, so that they
 * know no cluster of the user.
 */
record Helm(Path home) {
  static final Path CHART = Path.of("k8s", "chart");
  static final Duration WITHIN = Duration.ofMinutes(3);

  /** Values that the chart passes on to its objects. */
  static final String PASS_THROUGH =
      "tls.mode=certManager,auth.rbac.create=true,auth.rbac.existingSecret=s,commonLabels.team=a,"
          + "commonAnnotations.note=b,sidecars[0].name=shipper,sidecars[0].image=shipper,"
          + "sidecars[0].securityContext.allowPrivilegeEscalation=false,"
          + "sidecars[0].securityContext.capabilities.drop[0]=ALL,"
          + "extraVolumes[0].name=audit,extraVolumes[0].emptyDir.medium=Memory,"
          + "extraVolumeMounts[0].name=audit,extraVolumeMounts[0].mountPath=/audit,"
          + "extraEnvVars[0].name=N,extraEnvVars[0].value=10485760,serviceAccount.name=mine,"
          + "serviceAccount.annotations.role=r,pdb.minAvailable=2,service.type=NodePort,"
          + "service.nodePorts.client=30379,networkPolicy.allowExternal=false,"
          + "networkPolicy.ingressNSMatchLabels.tenant=shop,"
          + "topologySpreadConstraints[0].topologyKey=rack,topologySpreadConstraints[0].maxSkew=1,"
          + "topologySpreadConstraints[0].whenUnsatisfiable=DoNotSchedule,"
          + "disasterRecovery.enabled=true,startFromSnapshot.enabled=true,"
          + "startFromSnapshot.existingClaim=old";

  static Path program(String name) {
    return Programs.require(name, "QUORATE_KUBERNETES");
  }

  /** The objects of the release "quorate", rendered without a cluster. */
  List<Node> template(String... flags) {
    List<String> line = new ArrayList<>(List.of("template", "quorate", CHART.toString()));
    line.addAll(List.of("--namespace", StubKubernetes.NAMESPACE, "--kube-version", "1.27.0"));
    line.add("--set=renderOnce=true");
    line.addAll(List.of(flags));
    return objects(run("helm", line.toArray(String[]::new)));
  }

  Result run(String program, String... arguments) {
    List<String> line = new ArrayList<>(List.of("env", "-i", "HOME=" + home));
    line.add("KUBECONFIG=" + home.resolve("kubeconfig"));
    line.add("DOCKER_HOST=unix://" + home.resolve("no-engine"));
    line.add(program(program).toString());
    line.addAll(List.of(arguments));
    return execute(line, home);
  }

  /** Runs a command in the checkout, with its output in a new file in {@code folder}. */
  static Result execute(List<String> line, Path folder) {
    try {
      Path output = Files.createTempFile(folder, "output", ".txt");
      return ProgramRunner.run(line, Path.of("."), output, "", WITHIN);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** The YAML that a program printed. */
  static List<Node> objects(Result result) {
    return Node.documents("output", passed(result));
  }

  static String passed(Result result) {
    assertThat(result.exit()).as(result.output()).isZero();
    return result.output();
  }

  static String failed(Result result) {
    assertThat(result.exit()).as(result.output()).isNotZero();
    return result.output();
  }
}
