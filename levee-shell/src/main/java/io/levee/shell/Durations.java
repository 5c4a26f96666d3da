package io.levee.shell;

import io.levee.shell.grammar.ShellLexer;
import io.levee.shell.grammar.ShellParser.DurationContext;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.antlr.v4.runtime.tree.ParseTree;

/** Durations as statements write them, such as {@code 30s} and {@code 7d}. */
final class Durations {

  private static final Map<String, ChronoUnit> UNITS = new LinkedHashMap<>();

  static {
    UNITS.put("d", ChronoUnit.DAYS);
    UNITS.put("h", ChronoUnit.HOURS);
    UNITS.put("m", ChronoUnit.MINUTES);
    UNITS.put("s", ChronoUnit.SECONDS);
    UNITS.put("ms", ChronoUnit.MILLIS);
  }

  private Durations() {}

  /** The unit that a token of the grammar stands for. */
  static ChronoUnit unit(int tokenType) {
    return switch (tokenType) {
      case ShellLexer.WEEKS -> ChronoUnit.WEEKS;
      case ShellLexer.DAYS -> ChronoUnit.DAYS;
      case ShellLexer.HOURS -> ChronoUnit.HOURS;
      case ShellLexer.MINUTES -> ChronoUnit.MINUTES;
      case ShellLexer.SECONDS -> ChronoUnit.SECONDS;
      default -> ChronoUnit.MILLIS;
    };
  }

  /** Units are case-insensitive, but other systems read {@code 1M} as one month. */
  static void warnOfCapitalM(ParseTree tree, Consumer<String> warnings) {
    if (tree instanceof DurationContext duration && duration.unit.getText().equals("M")) {
      String count = duration.NUMBER().getText();
      warnings.accept(
          "Warning: %1$sM means %1$s %2$s, not months. Write %1$sm for minutes, or days such as 30d."
              .formatted(count, count.equals("1") ? "minute" : "minutes"));
    }
    for (int i = 0; i < tree.getChildCount(); i++) {
      warnOfCapitalM(tree.getChild(i), warnings);
    }
  }

  /** Formats it in the largest unit that divides it evenly. */
  static String text(long millis) {
    return UNITS.entrySet().stream()
        .filter(unit -> millis % unit.getValue().getDuration().toMillis() == 0)
        .findFirst()
        .map(unit -> millis / unit.getValue().getDuration().toMillis() + unit.getKey())
        .orElseThrow();
  }
}
