package io.quorate.chaos.report;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;

/** Parses pages as XML, and measures the texts of their pictures. */
final class Pages {
  /** A text with its largest bounding box. */
  record Box(String text, double left, double right, double top, double bottom) {
    boolean touches(Box other) {
      return left < other.right && other.left < right && top < other.bottom && other.top < bottom;
    }
  }

  private Pages() {}

  /** Parses a page; fails if it is not well-formed. */
  static Document parse(String page) {
    try {
      DocumentBuilderFactory factory = DocumentBuilderFactory.newInstance();
      // The default limits reject long pages.
      factory.setAttribute("jdk.xml.maxGeneralEntitySizeLimit", "0");
      factory.setAttribute("jdk.xml.totalEntitySizeLimit", "0");
      return factory.newDocumentBuilder().parse(new InputSource(new StringReader(page)));
    } catch (SAXException | IOException | ParserConfigurationException e) {
      throw new AssertionError("not well-formed: " + e.getMessage(), e);
    }
  }

  /** Returns all elements with a name. */
  static List<Element> all(Document page, String name) {
    return elements(page.getElementsByTagName(name));
  }

  private static List<Element> elements(NodeList nodes) {
    List<Element> elements = new ArrayList<>();
    for (int i = 0; i < nodes.getLength(); i++) {
      elements.add((Element) nodes.item(i));
    }
    return elements;
  }

  /** Returns width and height of a picture. */
  static double[] extent(Element svg) {
    String[] box = svg.getAttribute("viewBox").split(" ");
    return new double[] {Double.parseDouble(box[2]), Double.parseDouble(box[3])};
  }

  /** Returns the classes of all elements with a name in a picture. */
  static List<String> styles(Element svg, String name) {
    return elements(svg.getElementsByTagName(name)).stream()
        .map(each -> each.getAttribute("class"))
        .toList();
  }

  /** Returns the bounding boxes of all texts in a picture. */
  static List<Box> boxes(Element svg) {
    PictureSize size =
        svg.getAttribute("class").equals("wide") ? PictureSize.WIDE : PictureSize.NARROW;
    List<Box> boxes = new ArrayList<>();
    for (Element each : elements(svg.getElementsByTagName("text"))) {
      double x = Double.parseDouble(each.getAttribute("x"));
      double y = Double.parseDouble(each.getAttribute("y"));
      String text = each.getTextContent();
      double width = size.widthOf(text);
      double left =
          switch (each.getAttribute("text-anchor")) {
            case "end" -> x - width;
            case "middle" -> x - width / 2;
            default -> x;
          };
      boxes.add(new Box(text, left, left + width, y - 0.75 * size.font(), y + 0.2 * size.font()));
    }
    return boxes;
  }
}
