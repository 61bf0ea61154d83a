package io.quorate.tools.ctl.doctor;

import static io.quorate.tools.ctl.doctor.Diagnosis.size;
import static io.quorate.tools.ctl.doctor.Diagnosis.span;

import io.quorate.base.GoText;
import io.quorate.base.LogSanitizer;
import io.quorate.base.Plural;
import io.quorate.proto.own.Coverage;
import io.quorate.tools.ctl.doctor.Findings.Finding;
import io.quorate.tools.ctl.doctor.Roster.Down;
import io.quorate.tools.ctl.doctor.Roster.Up;
import io.quorate.tools.ctl.output.Cells;
import io.quorate.tools.ctl.output.Columns;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.text.GoJson;
import io.quorate.tools.inspect.PastReads;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A diagnosis for people, and in JSON. */
record DoctorText(Roster roster, Findings findings, Optional<Coverage> coverage) {
  static final String REACH = "quorate_undo_reach_seconds";
  private static final String RETENTION = "quorate_undo_retention_seconds";
  private static final int LINE_CHARS_MAX = 100;
  private static final int EVIDENCE_LINES_MAX = 5;

  /** A report that names no keys. */
  DoctorText(Diagnosis diagnosis) {
    this(diagnosis.roster(), diagnosis.findings(), Optional.empty());
  }

  void print(Output to) {
    printMembers(to);
    for (Finding finding : findings.all()) {
      to.line((finding.isProblem() ? "PROBLEM " : "ADVICE ") + finding.fault().label);
      List<String> evidence = findings.evidence(finding);
      evidence.stream().limit(EVIDENCE_LINES_MAX).forEach(line -> wrap("  ", line, to));
      if (evidence.size() > EVIDENCE_LINES_MAX) {
        to.line("  and " + (evidence.size() - EVIDENCE_LINES_MAX) + " more; see -w json");
      }
      wrap("  Do:  ", finding.remedy(), to);
      to.line("  See: " + finding.fault().manual).line("");
    }
    undo().ifPresent(to::line);
    coverage.map(PastReads::omissions).orElse(List.of()).forEach(it -> wrap("  But ", it, to));
    findings.uncheckedLines().forEach(line -> wrap("NOT CHECKED ", line, to));
    long problems = findings.problems();
    String scope = findings.unchecked().isEmpty() ? "" : " in what was checked";
    to.line(
        problems == 0
            ? "No problem found" + scope + "."
            : Plural.of(problems, "problem") + " found.");
    to.flush();
  }

  /** How far back undo reaches, by the member with the longest history. */
  private Optional<String> undo() {
    return roster.up().stream()
        .map(Up::last)
        .filter(reading -> reading.value(RETENTION) >= 0)
        .max(
            Comparator.<Reading>comparingDouble(it -> it.value(REACH))
                .thenComparingDouble(it -> it.value(RETENTION)))
        .map(best -> {
          String reach =
              best.value("etcd_debugging_mvcc_compact_revision") > 0
                  ? "to the last compaction"
                  : "to the first revision";
          int gaps =
              coverage.map(Coverage::getGapsCount).orElse((int) best.value("quorate_undo_gaps"));
          return "Undo reaches back %s%s; %s."
              .formatted(
                  best.value(REACH) > 0 ? span(best.value(REACH)) : reach,
                  gaps > 0 ? ", with gaps" : "",
                  best.value(RETENTION) > 0
                      ? "compacted revisions are kept for " + span(best.value(RETENTION))
                      : "the undo history is off");
        });
  }

  private void printMembers(Output to) {
    Columns table = new Columns(to, "ID", "STATE", "VERSION", "UP", "APPLIED", "IN USE", "MEMBER");
    for (Up member : roster.up()) {
      Reading reading = member.last();
      table.add(
          safe(member.id()),
          state(reading),
          safe(reading.version().orElse(Cells.NONE)),
          span(reading.uptimeSeconds()),
          Long.toString((long) reading.applied()),
          size(reading.usedBytes()),
          safe((member.name().equals(member.id()) ? "" : member.name() + " ") + endpoint(member)));
    }
    for (Down member : roster.down()) {
      String id = member.id().isEmpty() ? Cells.NONE : safe(member.id());
      table.add(id, "down", Cells.NONE, Cells.NONE, Cells.NONE, Cells.NONE, safe(member.name()));
    }
    table.print();
    to.line("");
  }

  private static String endpoint(Up member) {
    return member.probe().endpoint().toString();
  }

  private static String state(Reading reading) {
    if (reading.isQuarantined()) {
      return "quarantined";
    } else if (!reading.hasLeader()) {
      return "no leader";
    } else if (reading.isLeader()) {
      return "leader";
    } else if (reading.isReplica()) {
      return "replica";
    }
    return reading.isLearner() ? "learner" : "follower";
  }

  /** Names and errors come from members, so they may be long and may address the terminal. */
  private static String safe(String text) {
    return GoText.escape(LogSanitizer.sanitize(text), "\"\\");
  }

  private static void wrap(String head, String text, Output to) {
    StringBuilder line = new StringBuilder(head);
    for (String word : safe(text).split(" ", -1)) {
      if (line.length() > head.length() && line.length() + word.length() > LINE_CHARS_MAX) {
        to.line(line.toString().stripTrailing());
        line = new StringBuilder(" ".repeat(Math.max(head.length(), 4)));
      }
      line.append(word).append(' ');
    }
    to.line(line.toString().stripTrailing());
  }

  String json() {
    GoJson json = new GoJson().begin('{').name("problems").raw(Long.toString(findings.problems()));
    undo().ifPresent(line -> json.name("undo").string(line));
    coverage.ifPresent(it -> json.name("undo_coverage").raw(GoJson.of(it)));
    json.name("members").begin('[');
    for (Up member : roster.up()) {
      member(json, member.id(), member.name(), state(member.last()));
      json.name("endpoint").string(endpoint(member));
      member.last().version().ifPresent(version -> json.name("version").string(version));
      json.end('}');
    }
    roster.down().forEach(member -> member(json, member.id(), member.name(), "down").end('}'));
    json.end(']').name("findings").begin('[');
    for (Finding finding : findings.all()) {
      json.begin('{').name("name").string(finding.fault().label);
      json.name("level").string(finding.isProblem() ? "problem" : "advice");
      json.name("evidence").begin('[');
      findings.evidence(finding).forEach(json::string);
      json.end(']').name("remedy").string(finding.remedy());
      json.name("manual").string(finding.fault().manual).end('}');
    }
    json.end(']').name("not_checked").begin('[');
    findings
        .unchecked()
        .forEach((why, all) ->
            all.forEach(what ->
                json.begin('{').name("what").string(what).name("why").string(why).end('}')));
    return json.end(']').end('}').toString();
  }

  private static GoJson member(GoJson json, String id, String name, String state) {
    return json.begin('{')
        .name("id")
        .string(id)
        .name("name")
        .string(name)
        .name("state")
        .string(state);
  }
}
