package io.quorate.server;

import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.threads.Daemons;
import io.quorate.platform.threads.LinkageErrors;
import io.quorate.server.bootstrap.MemberStarter;
import io.quorate.server.bootstrap.RunningMember;
import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import org.slf4j.Logger;

/**
 * Prepares the server's process for an update that removes files of Java, and ends it if code
 * cannot be loaded all the same. Otherwise it would report health while some calls always fail.
 */
final class CodeGuard {
  private static final Logger LOG = FieldLogger.of(CodeGuard.class);
  private static final long LOG_MILLIS_MAX = 1_000;

  private CodeGuard() {}

  /** Guards the process once {@code starter} has succeeded. A start reports its own failures. */
  static MemberStarter after(MemberStarter starter) {
    return request -> {
      RunningMember member = starter.start(request);
      LinkageErrors.handleWith(CodeGuard::exit);
      Thread.setDefaultUncaughtExceptionHandler(CodeGuard::uncaught);
      member.ready().thenRun(() -> Daemons.start("quorate-preload", CodeGuard::loadCryptography));
      return member;
    };
  }

  /** Java reads its cryptographic policy from files at the first use. */
  private static void loadCryptography() {
    try {
      var _ = Mac.getInstance("HmacSHA256");
      LOG.debug("loaded the cryptography");
    } catch (GeneralSecurityException | LinkageError e) {
      // A member without TLS and passwords does not need it.
      LOG.debug("cannot load the cryptography: {}", e.toString());
    }
  }

  private static void uncaught(Thread thread, Throwable failure) {
    LinkageErrors.notice(failure);
    LOG.atError().addKeyValue("thread", thread.getName()).setCause(failure).log("thread failed");
  }

  /** An orderly stop would need more code. */
  private static void exit(LinkageError error) {
    try {
      LOG.atError().setCause(error).log("cannot load code; exiting");
      Logs.close(LOG_MILLIS_MAX);
    } finally {
      Runtime.getRuntime().halt(1);
    }
  }
}
