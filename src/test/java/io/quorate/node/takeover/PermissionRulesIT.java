package io.quorate.node.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import io.quorate.server.rpc.Rpc;
import io.quorate.testkit.OlderEtcd;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/** Compares the permission rules of etcd 3.5.16 with Quorate's, and with the dry run's warning. */
@Tag("takeover")
class PermissionRulesIT {
  /**
   * The gateway's path, the request, and the words with which the dry run names the call. The user
   * may read and write key a (YQ==), and write key b (Yg==). Lease 1 has key c (Yw==).
   */
  private static final String CALLS =
      """
      kv/range | {key:'Yw=='} |
      kv/put | {key:'Yw==',lease:1} |
      kv/put | {key:'Yg==',prev_kv:true} |
      kv/put | {key:'YQ==',lease:1} |
      kv/deleterange | {key:'Yg==',prev_kv:true} |
      kv/txn | {compare:[{key:'Yw=='}]} |
      kv/txn | {success:[{request_range:{key:'Yw=='}}]} |
      kv/txn | {success:[{request_delete_range:{key:'Yg==',prev_kv:true}}]} |
      kv/txn | {success:[{request_put:{key:'Yg==',prev_kv:true}}]} | read for prev_kv
      kv/txn | {failure:[{request_put:{key:'YQ==',lease:1}}]} | write on its lease's keys
      kv/txn | {success:[{request_txn:{compare:[{key:'Yw=='}]}}]} | nested transactions
      kv/compaction | {revision:99} | root role: compaction
      watch | {create_request:{key:'Yw=='}} |
      watch | {create_request:{key:'YQ==',range_end:'AA=='}} | watch --from-key
      lease/grant | {TTL:600} | all lease calls
      lease/revoke | {ID:2} | all lease calls
      lease/keepalive | {ID:1} | lease keep-alive
      lease/timetolive | {ID:1} | all lease calls
      lease/timetolive | {ID:1,keys:true} |
      lease/leases | {} | lease list
      cluster/member/add | {peerURLs:['http://127.0.0.1:1']} |
      cluster/member/remove | {ID:1} |
      cluster/member/update | {ID:1,peerURLs:['http://127.0.0.1:1']} |
      cluster/member/list | {} | member list
      cluster/member/promote | {ID:1} |
      maintenance/alarm | {} | alarm list
      maintenance/alarm | {action:'DEACTIVATE',alarm:'NOSPACE'} | disarming alarms
      maintenance/status | {} | endpoint status
      maintenance/defragment | {} |
      maintenance/hash | {} |
      maintenance/hashkv | {} |
      maintenance/snapshot | {} |
      maintenance/transfer-leadership | {targetID:1} | move-leader
      maintenance/downgrade | {version:'1.0'} | downgrade
      auth/authenticate | {name:'app',password:'p'} |
      auth/status | {} |
      auth/enable | {} |
      auth/disable | {} |
      auth/user/add | {name:'x',password:'p'} |
      auth/user/get | {name:'app'} |
      auth/user/list | {} |
      auth/user/delete | {name:'x'} |
      auth/user/changepw | {name:'app',password:'p'} |
      auth/user/grant | {user:'app',role:'root'} |
      auth/user/revoke | {name:'app',role:'app'} |
      auth/role/add | {name:'x'} |
      auth/role/get | {role:'app'} |
      auth/role/list | {} |
      auth/role/delete | {role:'x'} |
      auth/role/grant | {name:'x',perm:{key:'YQ=='}} |
      auth/role/revoke | {role:'x',key:'YQ=='} |
      """;

  private static final List<String> SETUP =
      List.of(
          "lease/grant {ID:1,TTL:3600}",
          "kv/put {key:'Yw==',lease:1}",
          "auth/user/add {name:'root',password:'p'}",
          "auth/role/add {name:'root'}",
          "auth/user/grant {user:'root',role:'root'}",
          "auth/user/add {name:'app',password:'p'}",
          "auth/role/add {name:'app'}",
          "auth/role/grant {name:'app',perm:{permType:'READWRITE',key:'YQ=='}}",
          "auth/role/grant {name:'app',perm:{permType:'WRITE',key:'Yg=='}}",
          "auth/user/grant {user:'app',role:'app'}",
          "auth/enable {}");

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir Path folder;

  @Test
  void theDryRunNamesEachCallThatTheTakeoverRefuses() throws Exception {
    List<String> etcd = List.of(OlderEtcd.V3_5_EARLY.program("etcd").toString());
    try (ServerProcess old = ServerProcess.start(etcd, folder, List.of("--bcrypt-cost=4"));
        ServerProcess quorate = old.withCommand(Servers.underTest())) {
      assertThat(dryRun(quorate)).doesNotContain("authentication");
      for (String step : SETUP) {
        String[] words = step.split(" ", 2);
        assertThat(call(old, words[0], words[1], "")).as(step).contains("header");
      }
      Set<String> refusedBefore = refused(old);
      old.terminate();
      String report = dryRun(quorate);
      quorate.start();
      Set<String> lost = refused(quorate);
      lost.removeAll(refusedBefore);

      assertThat(lost.stream().map(it -> it.split(": ", 2)[1]).distinct())
          .containsExactlyInAnyOrderElementsOf(
              CALLS.lines().filter(it -> !it.endsWith("|")).toList());
      CALLS.lines().forEach(it -> assertThat(report).contains(it.split("\\|", -1)[2].strip()));
    }
    // etcd 3.5 lacks RangeStream. Locks and elections have the permissions of their KV calls.
    assertThat(CALLS.lines().map(it -> it.split(" ", 2)[0]).distinct())
        .hasSize(
            (int)
                Stream.of(Rpc.values())
                    .filter(it -> it.path.startsWith("/etcdserverpb.") && it != Rpc.RANGE_STREAM)
                    .count());
  }

  private String dryRun(ServerProcess quorate) throws Exception {
    List<String> command = quorate.withFlags(List.of("--dry-run")).commandLine();
    return ProgramRunner.run(command, folder, folder.resolve("report"), "", WaitLimit.MAX).output();
  }

  private Set<String> refused(ServerProcess member) throws Exception {
    String login = call(member, "auth/authenticate", "{name:'app',password:'p'}", "");
    String token = new ObjectMapper().readTree(login).get("token").asString();
    Set<String> refused = new TreeSet<>();
    for (Map.Entry<String, String> user : Map.of("nobody", "", "app", token).entrySet()) {
      for (String line : CALLS.lines().toList()) {
        String[] parts = line.split("\\|", -1);
        String response = call(member, parts[0].strip(), parts[1], user.getValue());
        if (response.matches(".*(permission denied|user name is empty).*")) {
          refused.add(user.getKey() + ": " + line);
        }
      }
    }
    return refused;
  }

  /** Returns the first line of the response. */
  private String call(ServerProcess member, String path, String request, String token)
      throws Exception {
    String json = request.replaceAll("([{,])(\\w+):", "$1'$2':").replace('\'', '"');
    HttpRequest.Builder post =
        HttpRequest.newBuilder(URI.create(member.clientUrl() + "/v3/" + path))
            .timeout(WaitLimit.MAX)
            .POST(HttpRequest.BodyPublishers.ofString(json));
    if (!token.isEmpty()) {
      post.header("Authorization", token);
    }
    try (InputStream body =
        http.send(post.build(), HttpResponse.BodyHandlers.ofInputStream()).body()) {
      return Objects.requireNonNull(
          new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8)).readLine());
    }
  }
}
