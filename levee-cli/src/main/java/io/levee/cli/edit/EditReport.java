package io.levee.cli.edit;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.levee.cli.browse.MessageDiff;
import io.levee.cli.console.Plural;
import io.levee.store.PlainText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What an edit did, or would do in a dry run. Its fields are the JSON output. */
@JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
final class EditReport {

  private static final int MAX_CONSUMERS = 20;

  final String source;
  boolean dryRun;

  /** How many messages left the source, or stopped waiting. */
  long changed;

  /** How many of them were delayed jobs or messages. */
  long delayed;

  /** How many of them waited for a retry. */
  long retries;

  /** How many of them went to each destination. */
  final Map<String, Long> targets = new TreeMap<>();

  /** How many of those went to one subscription alone, by topic and subscription. */
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  final Map<String, Map<String, Long>> subscriptions = new TreeMap<>();

  /** The targets that did not exist before. */
  final Set<String> created = new TreeSet<>();

  /** How many selected messages stayed in the source, by reason. */
  final Map<String, Long> left = new TreeMap<>();

  /** The consumers that had selected messages, with {@code --dispatched}. */
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  final Set<String> disconnected = new TreeSet<>();

  /** How many delayed ones match, but were not selected without {@code --delayed}. */
  long delayedKept;

  /** Whether the messages got new content. */
  @JsonIgnore boolean corrected;

  /** How the plan corrects its first messages. */
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  final List<MessageDiff> corrections = new ArrayList<>();

  /** Whether the source itself was removed; null unless that was asked for. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  Boolean removed;

  /** Why it was not. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  String kept;

  /** Whether a broker creates the removed source again when it is named. */
  @JsonIgnore boolean recreated;

  /** Null unless an archive can undo the edit. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  Undo.Steps undo;

  /** For a wildcard, the report of each source. The other fields then have the totals. */
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  final List<EditReport> matches = new ArrayList<>();

  EditReport(String source, boolean dryRun) {
    this.source = source;
    this.dryRun = dryRun;
  }

  static EditReport total(String wildcard, List<EditReport> matches) {
    EditReport total = new EditReport(wildcard, matches.getFirst().dryRun);
    for (EditReport each : matches) {
      total.matches.add(each);
      total.changed += each.changed;
      total.delayed += each.delayed;
      total.retries += each.retries;
      total.delayedKept += each.delayedKept;
      total.corrected |= each.corrected;
      total.recreated |= each.recreated;
      total.created.addAll(each.created);
      each.targets.forEach((target, count) -> total.targets.merge(target, count, Long::sum));
      each.left.forEach((reason, count) -> total.left.merge(reason, count, Long::sum));
    }
    return total;
  }

  boolean hasWork() {
    return changed > 0
        || Boolean.TRUE.equals(removed)
        || matches.stream().anyMatch(EditReport::hasWork);
  }

  boolean isComplete() {
    return left.isEmpty() && kept == null && matches.stream().allMatch(EditReport::isComplete);
  }

  void print(Verb verb, PrintWriter out) {
    printChanges(verb, out);
    if (recreated) {
      out.println(
          "The broker creates a queue again if a client uses its name, or <destinations> in activemq.xml lists it.");
    }
  }

  private void printChanges(Verb verb, PrintWriter out) {
    String action =
        corrected
            ? (dryRun
                ? "Would correct and " + verb.infinitive()
                : "Corrected and " + verb.past().toLowerCase(Locale.ROOT))
            : dryRun ? "Would " + verb.infinitive() : verb.past();
    if (!matches.isEmpty()) {
      matches.forEach(each -> each.printChanges(verb, out));
      line(
          out,
          "%s %s in all, %s %s of %s."
              .formatted(
                  action,
                  Plural.of(changed, "message"),
                  verb.relation(),
                  Plural.of(matches.size(), "match", "matches"),
                  source));
      return;
    }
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
    corrections.forEach(diff -> diff.lines().forEach(text -> line(out, "  " + text)));
    if (corrected && changed > corrections.size()) {
      line(out, "  " + Plural.of(changed - corrections.size(), "correction") + " not shown");
    }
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
    if (kept != null) {
      line(out, "%s %s: %s.".formatted(dryRun ? "Would keep" : "Kept", source, kept));
    } else if (removed != null) {
      line(out, (dryRun ? "Would remove " : "Removed ") + source + ".");
    }
    if (delayedKept > 0) {
      line(
          out,
          (removed == null
                  ? "%s %s. To select delayed ones, run the command with --delayed."
                  : "%s %s. The first that is due creates the queue again. To cancel them, run 'levee purge' with --delayed.")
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
