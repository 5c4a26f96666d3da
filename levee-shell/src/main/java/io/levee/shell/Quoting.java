package io.levee.shell;

import io.levee.shell.grammar.ShellLexer;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.antlr.v4.runtime.Token;

/**
 * Recognizes a missing or unescaped quote. After one, the lexer takes the inside of strings for
 * statements, so a script must not continue.
 */
final class Quoting {

  private static final Set<Integer> NEVER_AFTER_QUOTE =
      Set.of(
          ShellLexer.NAME,
          ShellLexer.NUMBER,
          ShellLexer.STRING,
          ShellLexer.OTHER,
          ShellLexer.SIZE_UNIT);

  private static final Pattern STATEMENT_END = Pattern.compile(";[ \\t\\r]*+\\n");

  private Quoting() {}

  /** Whether the quotes may be the reason why {@code statement} has a syntax error. */
  static boolean isSuspect(List<Token> statement) {
    for (int i = 0; i + 1 < statement.size(); i++) {
      Token token = statement.get(i);
      boolean quoted = token.getType() == ShellLexer.STRING || token.getType() == ShellLexer.QUOTED;
      if (quoted && (token.getText().contains("\n") || continues(token, statement.get(i + 1)))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether a string contains a line that ends like a statement. If its closing quote is missing,
   * the next string's opening quote takes that place, and the statement may still be valid.
   */
  static boolean mayHaveSwallowedStatement(List<Token> statement) {
    return statement.stream()
        .filter(token -> token.getType() == ShellLexer.STRING)
        .anyMatch(token -> STATEMENT_END.matcher(token.getText()).find());
  }

  /** As in {@code 'it's'} and {@code 'the boys' toys'}. */
  private static boolean continues(Token quoted, Token next) {
    boolean touches = quoted.getStopIndex() + 1 == next.getStartIndex();
    return NEVER_AFTER_QUOTE.contains(next.getType())
        || (touches && Character.isLetter(next.getText().codePointAt(0)));
  }
}
