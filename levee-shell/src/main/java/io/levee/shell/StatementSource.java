package io.levee.shell;

import io.levee.shell.grammar.ShellLexer;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.List;
import org.antlr.v4.runtime.CommonTokenFactory;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.UnbufferedCharStream;

/**
 * Splits a script into its statements while it comes in, so that one without an end can be run. It
 * reads one character further than a semicolon.
 */
final class StatementSource {

  private final Reader script;
  private ShellLexer lexer;
  private boolean ended;

  StatementSource(Reader script) {
    this.script = script;
  }

  /** The tokens up to the next semicolon or the end; none at all when the script has ended. */
  List<Token> next() {
    List<Token> statement = new ArrayList<>();
    while (!ended && !isComplete(statement)) {
      Token token = nextToken();
      ended = token.getType() == Token.EOF;
      if (!ended && !(statement.isEmpty() && token.getType() == ShellLexer.SEMICOLON)) {
        statement.add(token);
      }
    }
    return statement;
  }

  static boolean isComplete(List<Token> statement) {
    return !statement.isEmpty()
        && statement.get(statement.size() - 1).getType() == ShellLexer.SEMICOLON;
  }

  private Token nextToken() {
    try {
      if (lexer == null) {
        lexer = new ShellLexer(new UnbufferedCharStream(script)); // reads the first character
        lexer.setTokenFactory(new CommonTokenFactory(true)); // copies them, for they are not kept
      }
      return lexer.nextToken();
    } catch (RuntimeException e) {
      if (e.getCause() instanceof CharacterCodingException) {
        ended = true;
        throw Refusal.SYNTAX_ERROR.because("The rest of the script is not valid UTF-8.");
      }
      throw e;
    }
  }
}
