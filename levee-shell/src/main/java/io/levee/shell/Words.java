package io.levee.shell;

import io.levee.shell.grammar.ShellParser.ConsumerContext;
import io.levee.shell.grammar.ShellParser.DurationContext;
import io.levee.shell.grammar.ShellParser.FieldContext;
import io.levee.shell.grammar.ShellParser.IdentityContext;
import io.levee.shell.grammar.ShellParser.NumberContext;
import io.levee.shell.grammar.ShellParser.SizeContext;
import io.levee.shell.grammar.ShellParser.TableContext;
import io.levee.store.ByteSizes;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Set;
import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.tree.TerminalNode;

/** The names, numbers and durations of a statement. */
final class Words {

  private static final int MAX_NUMBER_CHARACTERS = 100;

  private Words() {}

  static String text(FieldContext field) {
    return text(field, field.STRING());
  }

  static String text(ConsumerContext consumer) {
    String name = text(consumer, consumer.STRING());
    if (name.isEmpty()) {
      throw Refusal.WRONG_OPTION.because("A consumer name must not be empty.");
    }
    return name;
  }

  static String text(IdentityContext identity) {
    String text = text(identity, identity.STRING());
    if (text.isEmpty()) {
      throw Refusal.WRONG_OPTION.because("An identity must not be empty.");
    }
    return text;
  }

  private static String text(ParserRuleContext any, TerminalNode string) {
    return string == null ? any.getText() : Json.written(string.getText()).textValue();
  }

  static TableName table(TableContext table) {
    String text = table.getText();
    if (table.QUOTED() == null) {
      return new TableName(text, false);
    }
    if (text.length() == 2 || text.chars().anyMatch(c -> c < ' ')) {
      throw Refusal.SYNTAX_ERROR.because(
          "A name in backquotes must not be empty or contain a control character.");
    }
    return new TableName(text.substring(1, text.length() - 1), true);
  }

  static long bytes(SizeContext size, String what, long most) {
    if (size.unit == null) {
      return whole(size.getText(), what, 1, most);
    }
    requireShort(size.getText(), what);
    long bytes;
    try {
      bytes = ByteSizes.parse(size.getText());
    } catch (IllegalArgumentException e) {
      throw Refusal.WRONG_OPTION.because(what + ": " + e.getMessage() + ".");
    }
    return whole(Long.toString(bytes), what, 1, most);
  }

  static long positive(NumberContext number, String what) {
    return whole(number, what, 1, Long.MAX_VALUE);
  }

  static long whole(NumberContext number, String what, long least, long most) {
    return whole(number.getText(), what, least, most);
  }

  private static long whole(String digits, String what, long least, long most) {
    requireShort(digits, what);
    try {
      long value = new BigDecimal(digits).longValueExact();
      if (value >= least && value <= most) {
        return value;
      }
    } catch (ArithmeticException e) {
      // reported below
    }
    throw Refusal.WRONG_OPTION.because(
        "%s must be an integer between %d and %d, but is %s.".formatted(what, least, most, digits));
  }

  /** The time to parse a number grows with the square of its length. */
  private static void requireShort(String number, String what) {
    if (number.length() > MAX_NUMBER_CHARACTERS) {
      throw Refusal.WRONG_OPTION.because(
          "%s must have at most %d characters, but is %s"
              .formatted(what, MAX_NUMBER_CHARACTERS, ErrorText.abbreviated(number)));
    }
  }

  static long millis(DurationContext duration, String what, long leastMillis) {
    long count = whole(duration.NUMBER().getText(), what, 0, Long.MAX_VALUE);
    try {
      long millis =
          Math.multiplyExact(
              count, Durations.unit(duration.unit.getType()).getDuration().toMillis());
      if (millis >= leastMillis && millis <= Duration.ofDays(365_000).toMillis()) {
        return millis;
      }
    } catch (ArithmeticException e) {
      // reported below
    }
    throw Refusal.WRONG_OPTION.because(
        "%s must be a duration between %dms and 365000d, but is %s."
            .formatted(what, leastMillis, duration.getText()));
  }

  /** Refuses a second clause of the same type. */
  static void requireOnce(Set<Class<?>> seen, ParserRuleContext clause) {
    if (!seen.add(clause.getClass())) {
      throw Refusal.WRONG_OPTION.because(
          "The %s clause is given more than once.".formatted(clause.getStart().getText()));
    }
  }
}
