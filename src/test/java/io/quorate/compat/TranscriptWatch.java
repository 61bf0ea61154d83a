package io.quorate.compat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.base.WaitLimit;
import io.quorate.testkit.GrpcMethods;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A watch stream of a transcript. Prints each event on its own line, since servers may group them
 * into responses differently, and other responses as a whole.
 */
final class TranscriptWatch {
  private static final int PROGRESS_TRIES_MAX = 20;
  private static final long PROGRESS_WAIT_MILLIS = 100;
  private static final long LINE_WAIT_SECONDS = 10;
  private static final String METHOD = "Watch";

  private final ClientCall<DynamicMessage, DynamicMessage> call;
  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
  private final ResponsePrinter answers;
  private boolean fragments;
  private volatile boolean hasResponded;

  /** Whether a repeated request for progress may still be answered. */
  private boolean hasAskedTwice;

  TranscriptWatch(ManagedChannel channel, Metadata headers, ResponsePrinter answers) {
    this.answers = answers;
    this.call = channel.newCall(GrpcMethods.method(METHOD), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<DynamicMessage>() {
          @Override
          public void onMessage(DynamicMessage message) {
            received(message);
            call.request(1);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            lines.add("end " + answers.format(status));
          }
        },
        headers);
    call.request(1);
  }

  private void received(DynamicMessage message) {
    hasResponded = true;
    FieldDescriptor events = message.getDescriptorForType().findFieldByName("events");
    FieldDescriptor id = message.getDescriptorForType().findFieldByName("watch_id");
    FieldDescriptor fragment = message.getDescriptorForType().findFieldByName("fragment");
    int count = message.getRepeatedFieldCount(events);
    if (count == 0) {
      lines.add("response " + answers.format(message));
    }
    fragments |= (boolean) message.getField(fragment);
    for (int i = 0; i < count; i++) {
      DynamicMessage event = (DynamicMessage) message.getRepeatedField(events, i);
      lines.add("event watch_id=" + message.getField(id) + " " + answers.format(event));
    }
  }

  /** Whether any response so far was a fragment. */
  boolean sawFragment() {
    return fragments;
  }

  void send(String request) {
    call.sendMessage(GrpcMethods.request(METHOD, request));
  }

  void halfClose() {
    call.halfClose();
  }

  void cancel() {
    call.cancel("statement of the transcript", null);
  }

  /** Returns the next {@code count} lines, or fewer and a line that says so. */
  List<String> await(int count) throws InterruptedException {
    List<String> result = new ArrayList<>();
    while (result.size() < count) {
      String line = lines.poll(LINE_WAIT_SECONDS, TimeUnit.SECONDS);
      if (line == null) {
        result.add("nothing more within " + LINE_WAIT_SECONDS + " s");
        return byWatch(result);
      }
      if (!(hasAskedTwice && isProgressOfStream(line))) {
        result.add(line);
      }
    }
    return byWatch(result);
  }

  /** Sorts consecutive events by watch, since only the order within a watch is guaranteed. */
  private static List<String> byWatch(List<String> lines) {
    List<String> result = new ArrayList<>(lines);
    for (int from = 0; from < result.size(); from++) {
      int to = from;
      while (to < result.size() && result.get(to).startsWith("event ")) {
        to++;
      }
      result.subList(from, to).sort(Comparator.comparing(line -> line.split(" ", 3)[1]));
      from = to;
    }
    return result;
  }

  /** Requests progress; returns all lines up to the progress notification. */
  List<String> drain() throws InterruptedException {
    List<String> result = new ArrayList<>();
    // A stream without a watch gets no progress.
    long tries =
        hasResponded ? WaitLimit.MAX.toMillis() / PROGRESS_WAIT_MILLIS : PROGRESS_TRIES_MAX;
    for (int i = 0; i < tries; i++) {
      hasAskedTwice |= i > 0;
      send("progress_request {}");
      @Nullable String line = lines.poll(PROGRESS_WAIT_MILLIS, TimeUnit.MILLISECONDS);
      while (line != null) {
        result.add(line);
        if (line.startsWith("end ") || isProgressOfStream(line)) {
          return byWatch(result);
        }
        line = lines.poll(PROGRESS_WAIT_MILLIS, TimeUnit.MILLISECONDS);
      }
    }
    result.add("no progress");
    return result;
  }

  private static boolean isProgressOfStream(String line) {
    return line.startsWith("response ") && line.endsWith(" watch_id=-1");
  }
}
