package io.quorate.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;

/**
 * Checks that projects that depend on {@code io.quorate:quorate} get the libraries it is tested
 * with. They read {@code pom.xml} as it is.
 */
class PublishedPomTest {
  private static final XPath XPATH = XPathFactory.newInstance().newXPath();

  private static Document pom;

  @BeforeAll
  static void read() throws Exception {
    pom = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new File("pom.xml"));
  }

  private static List<String> texts(String path) throws XPathExpressionException {
    NodeList found = (NodeList) XPATH.evaluate(path, pom, XPathConstants.NODESET);
    return IntStream.range(0, found.getLength())
        .mapToObj(i -> found.item(i).getTextContent())
        .toList();
  }

  /**
   * Dependents apply {@code dependencyManagement} only to the direct dependencies of this POM. So
   * it only imports BOMs, and the modules that others request in older versions are declared.
   */
  @Test
  void versionsReachDependents() throws XPathExpressionException {
    assertThat(texts("/project/dependencyManagement//dependency[not(scope='import')]")).isEmpty();
    assertThat(texts("/project/dependencies/dependency/artifactId"))
        .contains(
            "pekko-actor_${scala.binary}",
            "pekko-pki_${scala.binary}",
            "pekko-http-spray-json_${scala.binary}");
  }

  /** Gradle replaces no properties in them. */
  @Test
  void exclusionsAreSpelledOut() throws XPathExpressionException {
    assertThat(texts("/project/dependencies//exclusion/*"))
        .isNotEmpty()
        .noneMatch(text -> text.contains("${"));
  }
}
