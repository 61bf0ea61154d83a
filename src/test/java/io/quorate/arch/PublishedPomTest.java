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
    pom = parse("pom.xml");
  }

  private static Document parse(String file) throws Exception {
    return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new File(file));
  }

  private static List<String> texts(String path) throws XPathExpressionException {
    return texts(pom, path);
  }

  private static List<String> texts(Document of, String path) throws XPathExpressionException {
    NodeList found = (NodeList) XPATH.evaluate(path, of, XPathConstants.NODESET);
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
            "pekko-http_${scala.binary}",
            "pekko-http-core_${scala.binary}");
  }

  /** The client's POM is written by hand, so it could name a library that is never tested. */
  @Test
  void clientDependsOnlyOptionallyAndOnVersionsOfThisPom() throws Exception {
    Document client = parse("src/packages/client/quorate-client.pom");
    assertThat(texts(client, "//dependency[not(optional='true')]")).isEmpty();
    assertThat(texts(client, "//dependency/version"))
        .isNotEmpty()
        .allSatisfy(version -> {
          assertThat(version).startsWith("${");
          String property = version.substring(2, version.length() - 1);
          assertThat(texts("/project/properties/" + property)).hasSize(1);
        });
    assertThat(texts(client, "//license/name")).isEqualTo(texts("//license/name"));
  }

  /** Maven downloads a plugin that has an execution, even if that is then skipped. */
  @Test
  void onlyTheStaticChecksNeedTheFormatter() throws XPathExpressionException {
    String executions = "/build/plugins/plugin[artifactId='spotless-maven-plugin']//execution";
    assertThat(texts("/project" + executions)).isEmpty();
    assertThat(texts("//profile[id='lint']" + executions + "/phase")).containsExactly("verify");
  }

  /** They would have to match the versions of the application's own Pekko modules. */
  @Test
  void pekkoModulesThatEmbeddedMembersNeverLoadAreOptional() throws XPathExpressionException {
    assertThat(texts("/project/dependencies/dependency[not(optional or scope)]/artifactId"))
        .contains("pekko-persistence_${scala.binary}")
        .noneMatch(name -> name.matches("pekko-(cluster|discovery|pki|http-spray-json).*"));
  }

  /** Gradle replaces no properties in them. */
  @Test
  void exclusionsAreSpelledOut() throws XPathExpressionException {
    assertThat(texts("/project/dependencies//exclusion/*"))
        .isNotEmpty()
        .noneMatch(text -> text.contains("${"));
  }
}
