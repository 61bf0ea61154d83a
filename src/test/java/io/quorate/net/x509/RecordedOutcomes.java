package io.quorate.net.x509;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** What etcd decides about each row of {@link ChainTable}. */
public final class RecordedOutcomes {
  private static final Path FILE = Path.of("src/test/resources/x509/etcd-3.7.txt");
  private static final String LINE = "%-12s %-12s %-12s %s";
  private static final String ADMITTED = "admitted";
  private static final String REFUSED = "refused";

  /** Since Go 1.27, etcd refuses this row. Quorate admits it, so that certificates keep working. */
  private static final String KNOWN_DIFFERENCE = "address mapped to IPv6";

  /** Who judges a chain; a column of the file. */
  public enum Judge {
    CLIENT_PORT,
    PEER_PORT,
    CLIENT
  }

  private RecordedOutcomes() {}

  /** The outcome of a row, as {@link #of} lists it. */
  public static String outcome(TestChain chain, boolean isAdmitted) {
    return (isAdmitted ? ADMITTED : REFUSED) + ": " + chain.name();
  }

  /** The outcomes that Quorate must have: those of etcd, except for the known difference. */
  public static List<String> of(Judge judge) throws IOException {
    return ofEtcd(judge).stream()
        .map(each ->
            each.equals(REFUSED + ": " + KNOWN_DIFFERENCE)
                ? ADMITTED + ": " + KNOWN_DIFFERENCE
                : each)
        .toList();
  }

  /** The recorded outcomes of all rows. */
  public static List<String> ofEtcd(Judge judge) throws IOException {
    return Files.readAllLines(FILE).stream()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.split(" +", Judge.values().length + 1))
        .map(cells -> cells[judge.ordinal()] + ": " + cells[cells.length - 1])
        .toList();
  }

  /** Replaces the file; there is one list of outcomes for each {@link Judge}. */
  public static void record(List<List<String>> columns) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add("# What etcd 3.7 and its etcdctl, built by Go 1.27, decide about ChainTable.");
    lines.add("# CertificateChainsTest records it with -Dcompat.record=true.");
    lines.add(LINE.formatted("# client", "peer", "etcdctl", "chain"));
    for (int row = 0; row < ChainTable.ROWS.size(); row++) {
      List<String> cells = new ArrayList<>();
      for (List<String> column : columns) {
        cells.add(column.get(row).split(":", 2)[0]);
      }
      cells.add(ChainTable.ROWS.get(row).name());
      lines.add(LINE.formatted(cells.toArray()));
    }
    Files.write(FILE, lines);
  }
}
