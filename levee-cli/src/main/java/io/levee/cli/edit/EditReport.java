package io.levee.cli.edit;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.levee.cli.console.Plural;
import io.levee.store.PlainText;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;

/**
 * What an edit did, or would do in a dry run.
 *
 * @param changed how many messages left the source, or stopped waiting
 * @param delayed how many of them were delayed jobs or messages
 * @param retries how many of them waited for a retry
 * @param targets how many of them went to each destination
 * @param subscriptions how many of those went to one subscription alone, by topic and subscription
 * @param created the targets that did not exist before
 * @param left how many selected messages stayed in the source, by reason
 * @param disconnected the consumers that had selected messages, with {@code --dispatched}
 * @param delayedKept how many delayed jobs or messages match, but were not selected without {@code
 *     --delayed}
 * @param undo null unless an archive can undo the edit
 */
record EditReport(
    String source,
    boolean dryRun,
    long changed,
    long delayed,
    long retries,
    Map<String, Long> targets,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Map<String, Long>> subscriptions,
    List<String> created,
    Map<String, Long> left,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> disconnected,
    long delayedKept,
    @JsonInclude(JsonInclude.Include.NON_NULL) Undo.Steps undo) {

  private static final int MAX_CONSUMERS = 20;

  /** The plan of a purge in one step. */
  static EditReport ofPurge(String source, long count, long delayed, long retries, long kept) {
    return new EditReport(
        source, true, count, delayed, retries, Map.of(), Map.of(), List.of(), Map.of(), List.of(),
        kept, null);
  }

  /** The same as the result of a real run that has changed {@code count} messages. */
  EditReport asDone(long count) {
    return new EditReport(
        source,
        false,
        count,
        delayed,
        retries,
        targets,
        subscriptions,
        created,
        left,
        disconnected,
        delayedKept,
        undo);
  }

  EditReport undoneBy(Undo.Steps steps) {
    return new EditReport(
        source,
        dryRun,
        changed,
        delayed,
        retries,
        targets,
        subscriptions,
        created,
        left,
        disconnected,
        delayedKept,
        steps);
  }

  void print(Verb verb, PrintWriter out) {
    String action = dryRun ? "Would " + verb.infinitive() : verb.past();
    line(
        out,
        "%s %s %s %s.".formatted(action, Plural.of(changed, "message"), verb.relation(), source));
    if (delayed > 0) {
      line(out, "  including " + Plural.of(delayed, "delayed job"));
    }
    if (retries > 0 && !targets.isEmpty()) {
      line(
          out,
          "  including "
              + Plural.of(retries, "waiting retry", "waiting retries")
              + ", due at once in the target");
    }
    targets.forEach((target, count) -> {
      String note = created.contains(target) ? " (new)" : "";
      long forAll = count;
      for (Map.Entry<String, Long> each : subscriptions.getOrDefault(target, Map.of()).entrySet()) {
        line(
            out,
            "  %s to subscription %s of %s"
                .formatted(Plural.of(each.getValue(), "message"), each.getKey(), target));
        forAll -= each.getValue();
      }
      if (forAll > 0) {
        line(out, "  " + Plural.of(forAll, "message") + " to " + target + note);
      }
    });
    String disconnect = dryRun ? "Would disconnect " : "Disconnected ";
    disconnected.stream().limit(MAX_CONSUMERS).forEach(each -> line(out, disconnect + each + "."));
    if (disconnected.size() > MAX_CONSUMERS) {
      line(out, disconnect + Plural.of(disconnected.size() - MAX_CONSUMERS, "more consumer") + ".");
    }
    left.forEach((reason, count) ->
        line(
            out,
            "%s %s: %s."
                .formatted(dryRun ? "Would leave" : "Left", Plural.of(count, "message"), reason)));
    if (delayedKept > 0) {
      line(
          out,
          "%s %s. To select delayed ones, run the command with --delayed."
              .formatted(
                  dryRun ? "Would keep" : "Kept", Plural.of(delayedKept, "delayed message")));
    }
    if (undo != null) {
      undo.lines().forEach(text -> line(out, text));
    }
  }

  private static void line(PrintWriter out, String text) {
    out.println(PlainText.of(text));
  }
}
