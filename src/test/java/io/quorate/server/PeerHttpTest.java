package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** HTTP on the peer port, with the answers of etcd 3.7.3. */
class PeerHttpTest {
  @AutoClose private static TestMember member;

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    member = TestMember.start(dir);
  }

  private static HttpResponse<String> request(String method, String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + member.peers() + path))
            .version(HttpClient.Version.HTTP_1_1)
            .timeout(WaitLimit.MAX)
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build();
    return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
  }

  private static HttpResponse<String> get(String path) throws Exception {
    return request("GET", path);
  }

  @Test
  void namesVersionsAndMembers() throws Exception {
    assertThat(get("/version").body())
        .isEqualTo("{\"etcdserver\":\"3.7.5\",\"etcdcluster\":\"3.7.0\",\"storage\":\"3.7.0\"}");
    HttpResponse<String> members = get("/members");
    assertThat(members.headers().firstValue("content-type")).contains("application/json");
    assertThat(members.headers().firstValue("x-etcd-cluster-id").orElseThrow())
        .matches("[0-9a-f]{1,16}");
    assertThat(members.headers().firstValue("access-control-allow-origin")).isEmpty();
    assertThat(members.body())
        .matches(
            "\\[\\{\"id\":\\d+,\"peerURLs\":\\[\"http://127.0.0.1:"
                + member.peers()
                + "\"],\"name\":\"default\",\"clientURLs\":\\[\"http://127.0.0.1:"
                + member.clients()
                + "\"]}]\n");
  }

  @Test
  void answersProbesAndWhetherADowngradeIsUnderWay() throws Exception {
    assertThat(get("/raft/probing").body()).startsWith("{\"OK\":true,\"Now\":\"20");
    assertThat(get("/downgrade/enabled").body()).isEqualTo("false");
  }

  @Test
  void refusesOtherPathsAndMethods() throws Exception {
    assertThat(get("/health").statusCode()).isEqualTo(404);
    assertThat(get("/metrics").body()).isEqualTo("404 page not found\n");
    HttpResponse<String> post = request("POST", "/members");
    assertThat(post.statusCode()).isEqualTo(405);
    assertThat(post.headers().firstValue("allow")).contains("GET");
  }
}
