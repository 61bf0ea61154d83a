package io.quorate.tools.utl;

import io.quorate.net.discovery.DiscoveryException;
import io.quorate.net.discovery.DiscoverySettings;
import io.quorate.net.discovery.SecretsApi;
import io.quorate.net.tls.CertificateAuthority;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** {@code quorate utl chart-secrets}, the job in {@code k8s/chart/templates/secrets.yaml}. */
@Command(
    name = "chart-secrets",
    hidden = true,
    mixinStandardHelpOptions = true,
    description = "Creates the missing secrets of the Helm chart, from a pod.")
final class ChartSecretsCommand implements Callable<Integer> {
  private static final int PASSWORD_BYTES = 16;

  /** The secrets to have, each as a manifest without data. */
  record Plan(List<Authority> authorities, List<ObjectNode> passwords) {}

  record Authority(String commonName, int days, List<Certificate> certificates) {}

  record Certificate(String commonName, List<String> hosts, ObjectNode secret) {}

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "PLAN", description = "The secrets, in the JSON that the chart renders.")
  private String json = "";

  @Override
  public Integer call() throws GeneralSecurityException {
    try {
      Plan plan =
          JsonMapper.builderWithJackson2Defaults()
              .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
              .build()
              .readValue(json, Plan.class);
      SecretsApi api = new SecretsApi(DiscoverySettings.load(), System.getenv());
      // Of two jobs at once, one fails at the first secret of a CA, so that CAs are never mixed.
      for (ObjectNode secret : missing(plan, api)) {
        api.create(secret);
        spec.commandLine().getOut().println("created the secret " + name(secret));
      }
      return 0;
    } catch (JacksonException e) {
      throw new CommandException(
          Exit.BAD_ARGUMENTS, "cannot read the plan; use the chart and the image of one release");
    } catch (DiscoveryException e) {
      throw new CommandException(Exit.ERROR, String.valueOf(e.getMessage()));
    }
  }

  private static List<ObjectNode> missing(Plan plan, SecretsApi api)
      throws DiscoveryException, GeneralSecurityException {
    List<ObjectNode> missing = new ArrayList<>();
    for (Authority authority : plan.authorities()) {
      if (!exists(authority, api)) {
        CertificateAuthority ca =
            new CertificateAuthority(authority.commonName(), Duration.ofDays(authority.days()));
        for (Certificate each : authority.certificates()) {
          CertificateAuthority.Issued issued = ca.issue(each.commonName(), each.hosts());
          each.secret()
              .putObject("stringData")
              .put("ca.crt", issued.authority())
              .put("tls.crt", issued.certificate())
              .put("tls.key", issued.key());
          missing.add(each.secret());
        }
      }
    }
    for (ObjectNode secret : plan.passwords()) {
      if (!api.exists(name(secret))) {
        byte[] password = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(password);
        secret.putObject("stringData").put("password", HexFormat.of().formatHex(password));
        missing.add(secret);
      }
    }
    return missing;
  }

  /** Refuses a CA that has only some of its secrets, since its key is gone. */
  private static boolean exists(Authority authority, SecretsApi api) throws DiscoveryException {
    List<String> found = new ArrayList<>();
    for (Certificate each : authority.certificates()) {
      if (api.exists(name(each.secret()))) {
        found.add(name(each.secret()));
      }
    }
    if (!found.isEmpty() && found.size() < authority.certificates().size()) {
      throw new CommandException(
          Exit.ERROR,
          "only "
              + found.get(0)
              + " is left of the secrets of its CA; restore the other, or delete this one too and"
              + " give all clients new certificates");
    }
    return !found.isEmpty();
  }

  private static String name(ObjectNode secret) {
    return secret.path("metadata").path("name").asString("");
  }
}
