package io.levee.activemq.logtopic;

import io.levee.store.topic.Seek;
import jakarta.jms.InvalidSelectorException;
import java.util.Optional;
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

  private static final Pattern CONDITION =
      Pattern.compile("\\blevee_from\\s*=\\s*'([^']+)'", Pattern.CASE_INSENSITIVE);
  private static final Pattern NUMBERED = Pattern.compile("(position|time):(\\d{1,18})");
  private static final String ALWAYS = "(1 = 1)";

  /** What {@code consumer} asks for; empty when it wants what comes, as consumers do. */
  static Optional<ReplayRequest> of(ConsumerInfo consumer) throws InvalidSelectorException {
    String selector = consumer.getSelector();
    Matcher condition = CONDITION.matcher(selector == null ? "" : selector);
    if (condition.find()) {
      String rest = condition.replaceFirst(ALWAYS);
      return Optional.of(
          new ReplayRequest(
              parseStart(condition.group(1)), rest.strip().equals(ALWAYS) ? null : rest));
    }
    return Optional.empty();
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
