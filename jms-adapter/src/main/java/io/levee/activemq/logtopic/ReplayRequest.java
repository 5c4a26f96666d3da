package io.levee.activemq.logtopic;

import io.levee.store.topic.Seek;
import jakarta.jms.InvalidSelectorException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.activemq.command.ConsumerInfo;

/**
 * Where a consumer wants to begin. Of a destination's own options none reaches a broker; a selector
 * does. So the consumer says it there, as a condition that holds for every message: {@code
 * levee_from = 'beginning'}, alone or with others.
 *
 * @param from where in the log the replay starts
 * @param selector what is left of the consumer's selector; {@code null} for nothing
 */
record ReplayRequest(Seek from, String selector) {

  /** A string literal, a block comment, two minus signs, or the name with its value if any. */
  private static final Pattern TOKEN =
      Pattern.compile(
          "'[^']*'|/\\*(?s:.*?)(?:\\*/|$)|--"
              + "|(?<![\\w$])(levee_from)(?![\\w$])(?:\\s*=\\s*'([^']*)')?",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern NUMBERED = Pattern.compile("(position|time):(\\d{1,18})");
  private static final String ALWAYS = "(1 = 1)";

  /** What {@code consumer} asks for; empty when it wants what comes, as consumers do. */
  static Optional<ReplayRequest> of(ConsumerInfo consumer) throws InvalidSelectorException {
    String selector = consumer.getSelector();
    List<MatchResult> uses = selector == null ? List.of() : usesIn(selector);
    if (uses.isEmpty()) {
      return Optional.empty();
    }
    MatchResult condition = uses.getFirst();
    if (uses.size() > 1 || condition.group(2) == null) { // no message would ever match
      throw new InvalidSelectorException(
          "levee_from must stand once in a selector, as in levee_from = 'position:17'.");
    }
    String rest =
        selector.substring(0, condition.start()) + ALWAYS + selector.substring(condition.end());
    return Optional.of(
        new ReplayRequest(
            parseStart(condition.group(2)), rest.strip().equals(ALWAYS) ? null : rest));
  }

  private static List<MatchResult> usesIn(String selector) {
    String lines = selector.replace('\r', '\n');
    int lastBreak = lines.lastIndexOf('\n');
    List<MatchResult> uses = new ArrayList<>();
    Matcher token = TOKEN.matcher(selector).useTransparentBounds(true);
    while (token.find()) {
      if (token.group(1) != null) {
        uses.add(token.toMatchResult());
      } else if (token.group().equals("--") && token.end() <= lastBreak) { // else no comment
        token.region(lines.indexOf('\n', token.end()), selector.length());
      }
    }
    return uses;
  }

  private static Seek parseStart(String text) throws InvalidSelectorException {
    if (text.equals("beginning")) {
      return Seek.beginning();
    }
    if (text.equals("end")) {
      return Seek.end();
    }
    Matcher numbered = NUMBERED.matcher(text);
    if (!numbered.matches()) {
      throw new InvalidSelectorException(
          "levee_from must be 'beginning', 'end', 'position:17' or 'time:1767225600000', not '%s'"
              .formatted(text));
    }
    long number = Long.parseLong(numbered.group(2));
    return numbered.group(1).equals("time")
        ? Seek.since(number)
        : Seek.after(Math.max(0, number - 1));
  }
}
