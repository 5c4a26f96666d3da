package io.levee.shell;

import io.levee.shell.grammar.ShellLexer;
import java.util.List;
import java.util.Set;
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

  /** As in {@code 'it's'} and {@code 'the boys' toys'}. */
  private static boolean continues(Token quoted, Token next) {
    boolean touches = quoted.getStopIndex() + 1 == next.getStartIndex();
    return NEVER_AFTER_QUOTE.contains(next.getType())
        || (touches && Character.isLetter(next.getText().codePointAt(0)));
  }
}
