package io.quorate.chaos.report;

import io.quorate.platform.html.Markup;

/** Draws an SVG element into a {@link Markup}. Styles define colours and fonts. */
final class SvgPicture {
  /** The horizontal alignment of a text. */
  enum Anchor {
    START,
    MIDDLE,
    END
  }

  private final Markup out;
  private final PictureSize size;
  private final String id;

  /** Creates a picture; {@code id} must be unique in the page. */
  SvgPicture(Markup out, PictureSize size, String id) {
    this.out = out;
    this.size = size;
    this.id = id + "-" + size.style();
  }

  /** Opens the picture; {@code label} describes it for screen readers. */
  void begin(double height, String label) {
    out.line()
        .open(
            "svg",
            "xmlns",
            "http://www.w3.org/2000/svg",
            "class",
            size.style(),
            "viewBox",
            "0 0 " + (int) size.width() + " " + (int) Math.ceil(height),
            "font-size",
            size.font(),
            "role",
            "img",
            "aria-label",
            label);
  }

  void end() {
    out.close().line();
  }

  PictureSize size() {
    return size;
  }

  Markup out() {
    return out;
  }

  /**
   * Defines stripes in each colour of the faults. SVG needs a pattern for each, since a style
   * cannot pass its colour to one.
   */
  void defineStripes(int colours) {
    out.open("defs");
    for (int i = 0; i < colours; i++) {
      out.open(
          "pattern",
          "id",
          id + "-stripes" + i,
          "width",
          5,
          "height",
          5,
          "patternUnits",
          "userSpaceOnUse",
          "patternTransform",
          "rotate(45)");
      out.emptyElement("rect", "class", "k" + i, "width", 1.6, "height", 5).close();
    }
    out.close().line();
  }

  String stripes(int colour) {
    return "url(#" + id + "-stripes" + colour + ")";
  }

  void text(double x, double y, Anchor anchor, String style, String text) {
    if (anchor == Anchor.START) {
      out.element("text", text, "x", x, "y", y, "class", style);
    } else {
      String name = anchor == Anchor.END ? "end" : "middle";
      out.element("text", text, "x", x, "y", y, "class", style, "text-anchor", name);
    }
  }

  void rect(double x, double y, double width, double height, String style) {
    out.emptyElement(
        "rect", "x", x, "y", y, "width", Math.max(0, width), "height", height, "class", style);
  }

  void line(double x1, double y1, double x2, double y2, String style) {
    out.emptyElement("path", "class", style, "d", "M" + at(x1, y1) + "L" + at(x2, y2));
  }

  void path(String d, String style) {
    if (!d.isEmpty()) {
      out.emptyElement("path", "class", style, "d", new Markup.RawText(d));
    }
  }

  /** Formats the coordinates of a point for a path. */
  static String at(double x, double y) {
    return Markup.number(x) + " " + Markup.number(y);
  }
}
