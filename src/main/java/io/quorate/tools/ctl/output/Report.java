package io.quorate.tools.ctl.output;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.quorate.tools.cli.Table;
import io.quorate.tools.ctl.text.GoJson;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a command has to say, in each output format that it supports. Only the requested one is
 * computed.
 */
public final class Report {
  private @Nullable MessageLite protobuf;
  private @Nullable Consumer<Output> simple;
  private @Nullable Consumer<Fields> fields;
  private @Nullable BiConsumer<Boolean, GoJson> json;
  private @Nullable Table table;

  /** A report without any format. */
  public Report() {}

  /** The response of a member, which is printed as it is in JSON and as protobuf. */
  public static Report of(Message response) {
    return new Report().protobuf(response).json((isHex, to) -> to.message(response));
  }

  /** Sets the text for people. */
  public Report simple(Consumer<Output> text) {
    simple = text;
    return this;
  }

  /** Sets the text with one field a line. */
  public Report fields(Consumer<Fields> text) {
    fields = text;
    return this;
  }

  /** Sets the text in JSON; the function learns whether ids are hexadecimal. */
  public Report json(Function<Boolean, String> text) {
    return json((isHex, to) -> to.raw(text.apply(isHex)));
  }

  /** Like {@link #json(Function)}, for a text that may be too large to hold. */
  public Report json(BiConsumer<Boolean, GoJson> content) {
    json = content;
    return this;
  }

  /** Sets the message. */
  public Report protobuf(MessageLite message) {
    protobuf = message;
    return this;
  }

  /** Sets the table; the simple text has its rows. */
  public Report table(Table rows) {
    table = rows;
    return simple == null ? simple(to -> rows.plainLines().forEach(to::line)) : this;
  }

  /**
   * Prints the report.
   *
   * @param isHex whether ids and keys are hexadecimal
   * @throws io.quorate.tools.cli.CommandException if it does not support the format
   */
  public void print(Format format, boolean isHex, Output to) {
    synchronized (to) {
      switch (format) {
        case SIMPLE -> present(simple, format).accept(to);
        case FIELDS -> present(fields, format).accept(new Fields(to, isHex));
        case JSON -> {
          BiConsumer<Boolean, GoJson> content = present(json, format);
          GoJson.print(out -> content.accept(isHex, out), to::print);
          to.line("");
        }
        case PROTOBUF -> to.message(present(protobuf, format));
        case TABLE -> present(table, format).drawnLines().forEach(to::line);
      }
      to.flush();
    }
  }

  private static <T> T present(@Nullable T text, Format format) {
    if (text == null) {
      throw format.unsupported();
    }
    return text;
  }
}
