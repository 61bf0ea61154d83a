package io.quorate.tools.ctl.output;

import com.google.protobuf.Message;
import io.quorate.tools.ctl.text.GoJson;
import java.util.List;

/**
 * Prints the pages of a list as one JSON object, without holding them. After a failure the object
 * stays open, so that no reader takes a part for the whole.
 */
public final class JsonPages {
  private final Output to;
  private final String name;
  private boolean hasBegun;
  private String comma = "";

  /** Prints a list in the field {@code name}. */
  public JsonPages(Output to, String name) {
    this.to = to;
    this.name = name;
  }

  /** Prints the JSON of some rows; only the first header counts. */
  public void print(Message header, List<String> rows) {
    if (!hasBegun) {
      to.print(new GoJson().begin('{').name("header").message(header).name(name) + "[");
      hasBegun = true;
    }
    for (String row : rows) {
      to.print(comma).print(row);
      comma = ",";
    }
    to.flush();
  }

  /** Ends the object, with the fields of {@code rest} after the list. */
  public void end(Message rest) {
    String fields = new GoJson().fields(rest).toString();
    to.line(fields.isEmpty() ? "]}" : "]," + fields + "}");
  }
}
