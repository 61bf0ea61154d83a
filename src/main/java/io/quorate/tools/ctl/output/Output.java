package io.quorate.tools.ctl.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.base.RawText;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Objects;

/**
 * Standard output or standard error: texts in UTF-8, and keys and values byte for byte. Buffered
 * until {@link #flush}. Several watches may print at once, so each report is printed under the lock
 * of its output.
 */
public final class Output {
  private static final int BUFFER_BYTES = 64 * 1024;

  /** The exit code that shells report when nobody reads the output any more. */
  private static final int BROKEN_PIPE = 141;

  private final OutputStream to;
  private boolean isBroken;

  /** Writes to {@code to}. */
  public Output(OutputStream to) {
    this.to = new BufferedOutputStream(to, BUFFER_BYTES);
  }

  /** This output as a writer of UTF-8, which flushes each line and ignores errors. */
  public PrintWriter writer() {
    return new PrintWriter(to, true, StandardCharsets.UTF_8);
  }

  /** Prints a text, which may be a {@link RawText}. */
  public Output print(String text) {
    return write(out -> out.write(RawText.bytes(text)));
  }

  /** Prints a text and a line feed. */
  public Output line(String text) {
    return print(text).print("\n");
  }

  /** Prints bytes and a line feed. */
  public Output line(ByteString bytes) {
    return write(bytes::writeTo).print("\n");
  }

  /** Prints bytes as {@code \x61\x62} and a line feed. */
  public Output hexLine(ByteString bytes) {
    return line(HexFormat.of().withPrefix("\\x").formatHex(bytes.toByteArray()));
  }

  /** Writes a message in its binary form. */
  public Output message(MessageLite message) {
    return write(message::writeTo);
  }

  private interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  private Output write(Content content) {
    try {
      if (!isBroken) {
        content.writeTo(to);
      }
      return this;
    } catch (IOException e) {
      throw broken(e);
    }
  }

  /** Writes what is buffered. */
  public void flush() {
    write(OutputStream::flush);
  }

  /** After a failure nothing more is written. The end of {@code head} behind a pipe is none. */
  private CommandException broken(IOException e) {
    isBroken = true;
    if (isBrokenPipe(e)) {
      return new CommandException(BROKEN_PIPE, "");
    }
    return new CommandException(Exit.ERROR, "cannot write the output: " + e.getMessage());
  }

  /**
   * Java reports EPIPE only by the message of the C library, which may be translated. So this
   * breaks a pipe of its own, and compares the messages.
   */
  private static boolean isBrokenPipe(IOException failure) {
    try {
      Pipe pipe = Pipe.open();
      try (Pipe.SinkChannel sink = pipe.sink()) {
        pipe.source().close();
        sink.write(ByteBuffer.allocate(1));
      }
      return false;
    } catch (IOException broken) {
      return Objects.equals(broken.getMessage(), failure.getMessage());
    }
  }
}
