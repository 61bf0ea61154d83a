package io.quorate.tools.bench;

import io.quorate.platform.html.HtmlTable;
import io.quorate.platform.html.HtmlTable.Column;
import io.quorate.platform.html.Markup;
import io.quorate.platform.html.PageStyle;

/** The results as an HTML page without external resources: plots of each case, and the tables. */
final class ResultPage {
  private static final String STYLE =
      """
      .cards{display:grid;grid-template-columns:repeat(auto-fill,minmax(330px,1fr));gap:28px 32px;
      margin:20px 0 40px}
      .cards h3{margin:0}.cards p{margin:0 0 6px;min-height:3em}
      .legend{display:flex;gap:24px;margin:18px 0}.legend svg{width:14px;height:14px}
      .legend span{display:flex;align-items:center;gap:7px}
      .curve0,.curve1{fill:none;stroke-width:2;stroke-linejoin:round}
      .curve0{stroke:var(--c1)}.curve1{stroke:var(--c0)}
      .bar0{fill:var(--c1)}.bar1{fill:var(--c0)}
      .scroll{overflow-x:auto}.scroll td,.scroll th{padding-right:14px}
      """;

  private final Markup out = new Markup();
  private final Results results;

  private ResultPage(Results results) {
    this.results = results;
  }

  static String of(Results results) {
    return new ResultPage(results).page();
  }

  private String page() {
    String title = results.isComparison() ? String.join(" and ", results.servers()) : "Quorate";
    PageStyle.begin(out, title + ": benchmark", STYLE);
    out.element("h1", title).open("dl");
    results.facts().forEach(each -> out.element("dt", each.name()).element("dd", each.value()));
    out.close().line();
    if (!results.rows().isEmpty()) {
      cases();
    }
    results.failures().forEach(out::note);
    table(FigureTable.ofTotals(results));
    return out.close().close().line().page();
  }

  private void cases() {
    legend();
    out.open("div", "class", "cards");
    results.rows().forEach(each -> new CasePlot(out, each).draw());
    out.close().line();
    out.element("h2", "Figures");
    out.note(
        "Rate: responses per second. p50 and p99: latency in ms. CPU: time of all members"
            + " for a request in µs. Medians of the rounds.");
    table(FigureTable.ofCases(results));
  }

  private void legend() {
    out.open("div", "class", "legend");
    for (int i = 0; i < results.servers().size(); i++) {
      out.open("span").open("svg", "viewBox", "0 0 14 14", "aria-hidden", "true");
      out.emptyElement(
          "rect",
          "width",
          14,
          "height",
          14,
          "class",
          CasePlot.style("bar", i, results.servers().size()));
      out.close().text(results.servers().get(i)).close();
    }
    out.close();
    out.note(
        "The bars are rates. The curves are latencies, both axes logarithmic: 99 % of all requests"
            + " were answered within the time above 99 %.");
  }

  private void table(FigureTable table) {
    Column[] columns = table.columns().stream().map(Column::number).toArray(Column[]::new);
    columns[0] = Column.text(columns[0].name());
    HtmlTable html = new HtmlTable(out.open("div", "class", "scroll"), columns);
    table.rows().forEach(cells -> cells.forEach(html::cell));
    html.end();
    out.close().line();
  }
}
