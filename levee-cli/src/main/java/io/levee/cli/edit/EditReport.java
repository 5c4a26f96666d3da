package io.levee.cli.edit;

import io.levee.cli.console.Plural;
import io.levee.cli.console.Printable;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;

/**
 * What an edit did, or would do in a dry run.
 *
 * @param changed how many messages left the source
 * @param delayed how many of them were delayed jobs
 * @param targets how many of them went to each destination
 * @param duplicates how many of them their target already had
 * @param created the targets that did not exist before
 * @param left how many selected messages stayed in the source, by reason
 */
record EditReport(
    String source,
    boolean dryRun,
    long changed,
    long delayed,
    Map<String, Long> targets,
    long duplicates,
    List<String> created,
    Map<String, Long> left) {

  static EditReport ofPurge(String source, boolean dryRun, long count, long delayed) {
    return new EditReport(source, dryRun, count, delayed, Map.of(), 0, List.of(), Map.of());
  }

  /** The same report, with delayed jobs that were deleted as well. */
  EditReport plusDelayed(long jobs) {
    return new EditReport(
        source, dryRun, changed + jobs, delayed + jobs, targets, duplicates, created, left);
  }

  /** The same as the result of a real run, for a plan that changes nothing. */
  EditReport asDone() {
    return new EditReport(source, false, changed, delayed, targets, duplicates, created, left);
  }

  void print(Verb verb, PrintWriter out) {
    String action = dryRun ? "Would " + verb.infinitive() : verb.past();
    line(out, "%s %s from %s.".formatted(action, Plural.of(changed, "message"), source));
    if (delayed > 0) {
      line(out, "  including " + Plural.of(delayed, "delayed job"));
    }
    targets.forEach(
        (target, count) -> {
          String note = created.contains(target) ? " (new)" : "";
          line(out, "  " + Plural.of(count, "message") + " to " + target + note);
        });
    if (duplicates > 0) {
      line(out, "  " + Plural.of(duplicates, "message") + " already in the target, kept once");
    }
    left.forEach(
        (reason, count) ->
            line(
                out,
                "%s %s: %s."
                    .formatted(
                        dryRun ? "Would leave" : "Left", Plural.of(count, "message"), reason)));
  }

  private static void line(PrintWriter out, String text) {
    out.println(Printable.of(text));
  }
}
