package io.quorate.tools.backup.s3;

import io.quorate.tools.backup.BackupException;
import java.net.ConnectException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Says what the failures of requests mean. */
final class Failures {
  static final int NOT_FOUND = 404;
  static final int NOT_IMPLEMENTED = 501;
  private static final int SERVER_ERROR = 500;
  private static final int CAUSES_MAX = 16;

  private Failures() {}

  /** Whether no further attempt can succeed, although the SDK would make one. */
  static boolean isFinal(Throwable failure) {
    return cause(failure, BackupException.class).isPresent();
  }

  /** Whether another attempt may succeed, although the SDK would make none. */
  static boolean isTemporary(Throwable failure) {
    int status = status(failure);
    return (status >= SERVER_ERROR && status != NOT_IMPLEMENTED)
        || cause(failure, XMLStreamException.class).isPresent();
  }

  /** The HTTP status of a refusal, or 0 for other failures. */
  static int status(Throwable failure) {
    return failure instanceof AwsServiceException refusal ? refusal.statusCode() : 0;
  }

  /** Why a request has failed, in one line. */
  static String reason(Throwable failure) {
    Optional<BackupException> own = cause(failure, BackupException.class);
    if (own.isPresent()) {
      return String.valueOf(own.get().getMessage());
    }
    Optional<AwsServiceException> refusal = cause(failure, AwsServiceException.class);
    if (refusal.isPresent()) {
      return refusal(refusal.get());
    }
    List<Throwable> causes = causes(failure).toList();
    Throwable root = causes.get(causes.size() - 1);
    if (root instanceof UnresolvedAddressException) {
      return "no such host";
    }
    if (root instanceof NoSuchFileException missing) {
      return missing.getFile() + " does not exist";
    }
    if (cause(failure, ConnectException.class).isPresent()) {
      return "no connection";
    }
    if (cause(failure, XMLStreamException.class).isPresent()) {
      return "the response is not well-formed XML";
    }
    return line(Objects.requireNonNullElse(root.getMessage(), root.toString()));
  }

  /** The failure itself or its first cause of a type. */
  static <T extends Throwable> Optional<T> cause(Throwable failure, Class<T> type) {
    return causes(failure).filter(type::isInstance).map(type::cast).findFirst();
  }

  private static Stream<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX);
  }

  private static String refusal(AwsServiceException refusal) {
    StringBuilder text = new StringBuilder("HTTP status " + refusal.statusCode());
    AwsErrorDetails details = refusal.awsErrorDetails();
    if (details != null) {
      Optional.ofNullable(details.errorCode()).ifPresent(code -> text.append(' ').append(code));
      Optional.ofNullable(details.errorMessage()).ifPresent(why -> text.append(", " + line(why)));
      Optional.ofNullable(details.sdkHttpResponse())
          .flatMap(response -> response.firstMatchingHeader("x-amz-bucket-region"))
          .ifPresent(region -> text.append(" (the region of the bucket is " + region + ")"));
    }
    return text.toString();
  }

  private static String line(String text) {
    return text.strip().replaceAll("\\s+", " ").toLowerCase(Locale.ROOT);
  }
}
