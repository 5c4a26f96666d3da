package io.levee.cli.backup;

import io.levee.cli.console.Plural;
import io.levee.leveldb.archive.ArchiveReport;
import io.levee.store.PlainText;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** What {@code levee backup --verify} prints for an archive; the components are the JSON fields. */
record VerifiedArchive(
    String archive, boolean ok, long bytes, List<Timeline> timelines, List<String> faults) {

  record Timeline(
      String id,
      String storeId,
      List<Range> restorable,
      List<ArchiveReport.Gap> gaps,
      String writer,
      boolean retired,
      String retirementFile) {}

  record Range(long firstCommit, String firstTime, long lastCommit, String lastTime) {}

  static VerifiedArchive of(Path archive, ArchiveReport report) {
    return new VerifiedArchive(
        archive.toAbsolutePath().toString(),
        report.faults().isEmpty(),
        report.bytes(),
        report.timelines().stream().map(VerifiedArchive::timeline).toList(),
        report.faults());
  }

  private static Timeline timeline(ArchiveReport.Timeline timeline) {
    List<Range> ranges =
        timeline.restorable().stream()
            .map(range ->
                new Range(
                    range.firstCommit(),
                    range.firstTime().toString(),
                    range.lastCommit(),
                    range.lastTime().toString()))
            .toList();
    return new Timeline(
        timeline.id(),
        timeline.storeId().toString(),
        ranges,
        timeline.gaps(),
        timeline.writer(),
        timeline.retired(),
        timeline.retirementFile().toAbsolutePath().toString());
  }

  /** Commits and times are printed as {@code --until} takes them. */
  void print(PrintWriter out) {
    String state = ok ? "is intact" : "has " + Plural.of(faults.size(), "fault");
    out.println(
        PlainText.of(
            "The archive in %s %s (%s).".formatted(archive, state, Plural.of(bytes, "byte"))));
    boolean ambiguous = timelines.stream().filter(timeline -> !timeline.retired()).count() > 1;
    for (Timeline timeline : timelines) {
      out.printf(Locale.ROOT, "%nTimeline %s of store %s%n", timeline.id(), timeline.storeId());
      out.println(
          "  Writer      "
              + PlainText.of(timeline.writer())
              + (timeline.retired() ? " (retired)" : ""));
      Map<Long, String> lines = new TreeMap<>();
      for (Range range : timeline.restorable()) {
        lines.put(
            range.lastCommit() * 2 + 1, // a base can restore the last commit of the gap before it
            String.format(
                Locale.ROOT,
                "  Restorable  commits %d to %d, %s to %s",
                range.firstCommit(),
                range.lastCommit(),
                range.firstTime(),
                range.lastTime()));
      }
      for (ArchiveReport.Gap gap : timeline.gaps()) {
        lines.put(
            gap.firstCommit() * 2,
            "  Gap         commits " + gap.firstCommit() + " to " + gap.lastCommit());
      }
      lines.values().forEach(out::println);
      if (timeline.restorable().isEmpty()) {
        out.println("  Nothing can be restored.");
      }
      if (ambiguous && !timeline.retired()) {
        out.println(
            "  If this writer will never run again, create the empty file "
                + PlainText.of(timeline.retirementFile()));
      }
    }
    if (!ok) {
      out.println();
      faults.forEach(fault -> out.println("Fault: " + PlainText.of(fault)));
      out.println(
          "Complete the copy, or take those files from another one. If a store writes this archive,"
              + " move a damaged file away, and it writes a new base. 'levee restore --until' still"
              + " reaches what is listed as restorable.");
    }
  }
}
