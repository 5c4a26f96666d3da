package io.levee.shell;

import io.levee.shell.grammar.ShellLexer;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import org.antlr.v4.runtime.CharStream;
import org.antlr.v4.runtime.CommonTokenFactory;
import org.antlr.v4.runtime.Token;

/**
 * Splits a script into statements as it is read, so that an endless input can be run. It reads one
 * character past each semicolon.
 */
final class StatementSource {

  static final int MAX_TOKENS = 200_000;

  private final ScriptReader script;
  private ShellLexer lexer;
  private boolean ended;
  private boolean lineEnded;

  StatementSource(Reader script) {
    this.script = new ScriptReader(script);
  }

  /**
   * Returns the tokens up to the next semicolon or the end. Empty after the last statement.
   *
   * @throws ShellException if the statement is too large or not text; the script ends there
   */
  List<Token> next() {
    try {
      return readStatement();
    } catch (ShellException e) {
      ended = true;
      throw e;
    }
  }

  /** Whether a line break followed the last token. If not, the script may have been cut off. */
  boolean isLineEnded() {
    return lineEnded;
  }

  static boolean isComplete(List<Token> statement) {
    return !statement.isEmpty() && statement.getLast().getType() == ShellLexer.SEMICOLON;
  }

  private List<Token> readStatement() {
    if (lexer == null && !ended) {
      lexer = new ShellLexer(new AsciiLookahead(script)); // reads the first character
      lexer.setTokenFactory(new CommonTokenFactory(true)); // the stream drops the text
    }
    List<Token> statement = new ArrayList<>();
    while (!ended && !isComplete(statement)) {
      if (statement.isEmpty()) {
        script.beginStatement(lexer.getLine());
      }
      Token token = lexer.nextToken();
      if (token.getType() == Token.EOF) {
        ended = true;
      } else if (token.getChannel() == Token.HIDDEN_CHANNEL) {
        lineEnded |= token.getText().contains("\n");
      } else if (statement.size() == MAX_TOKENS) {
        throw script.tooLarge(MAX_TOKENS, "words, values and punctuation marks");
      } else if (!statement.isEmpty() || token.getType() != ShellLexer.SEMICOLON) {
        statement.add(token);
        lineEnded = false;
      }
    }
    if (isComplete(statement) && Quoting.mayHaveSwallowedStatement(statement) && !isAtLineEnd()) {
      throw new ShellException(
          Refusal.SYNTAX_ERROR,
          "A string in this statement has a line that ends with a semicolon, so a quote may be"
              + " missing. If not, start the next statement on a new line."
              + " Nothing after it was run.",
          statement.get(0).getLine());
    }
    return statement;
  }

  /** Whether only blanks or a comment are left on this line. */
  private boolean isAtLineEnd() {
    CharStream rest = lexer.getInputStream();
    int next = 1;
    while (rest.LA(next) == ' ' || rest.LA(next) == '\t' || rest.LA(next) == '\r') {
      next++;
    }
    int c = rest.LA(next);
    return c == '\n' || c == CharStream.EOF || (c == '-' && rest.LA(next + 1) == '-');
  }
}
