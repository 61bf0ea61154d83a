package io.quorate.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.http.RequestHead;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;

class CallHeadTest {
  @Test
  void certificateOfARequestIsNoLogin() throws Exception {
    SSLSession tls = SSLContext.getDefault().createSSLEngine().getSession();
    RequestHead request =
        new RequestHead(true, "POST", "/v3/kv/range", name -> null, "127.0.0.1:1", tls);
    assertThat(CallHead.of(request, "/etcdserverpb.KV/Range").tls()).isNull();
  }
}
