package io.levee.shell;

import io.levee.shell.grammar.ShellLexer;
import io.levee.shell.grammar.ShellParser;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.antlr.v4.runtime.BaseErrorListener;
import org.antlr.v4.runtime.CommonTokenStream;
import org.antlr.v4.runtime.ListTokenSource;
import org.antlr.v4.runtime.RecognitionException;
import org.antlr.v4.runtime.Recognizer;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.Vocabulary;

/** Parses the tokens of one statement. */
final class StatementParser {

  private static final int MOST_WORDS = 12;

  /** The parser recurses. With a result around it, a value stays below Jackson's limit of 1,000. */
  private static final int MAX_DEPTH = 990;

  private StatementParser() {}

  /**
   * Returns the statement.
   *
   * @throws ShellException {@code SYNTAX_ERROR} or {@code WRONG_OPTION}
   */
  static Statement parse(List<Token> tokens, Consumer<String> warnings) {
    requireClosed(tokens.getLast());
    requireShallow(tokens);
    ShellParser parser = new ShellParser(new CommonTokenStream(new ListTokenSource(tokens)));
    parser.removeErrorListeners();
    parser.addErrorListener(new FirstError(tokens));
    ShellParser.StatementContext tree = parser.statement();
    Statement statement = new StatementBuilder().visit(tree);
    Durations.warnOfCapitalM(tree, warnings);
    return statement;
  }

  private static void requireShallow(List<Token> tokens) {
    int depth = 0;
    for (Token token : tokens) {
      depth +=
          switch (token.getType()) {
            case ShellLexer.LEFT_BRACE, ShellLexer.LEFT_BRACKET -> 1;
            case ShellLexer.RIGHT_BRACE, ShellLexer.RIGHT_BRACKET -> -1;
            default -> 0;
          };
      if (depth > MAX_DEPTH) {
        throw Refusal.SYNTAX_ERROR.because(
            "The value is nested more than %d levels deep. Flatten it, or write it as a string."
                .formatted(MAX_DEPTH));
      }
    }
  }

  private static void requireClosed(Token last) {
    if (last.getType() == ShellLexer.UNCLOSED) {
      throw new ShellException(
          Refusal.SYNTAX_ERROR,
          "The quote %s is never closed. Nothing after it was run."
              .formatted(last.getText().charAt(0)),
          last.getLine());
    }
  }

  /** Aborts the parsing at the first error. */
  private static final class FirstError extends BaseErrorListener {

    private final List<Token> tokens;

    private FirstError(List<Token> tokens) {
      this.tokens = tokens;
    }

    @Override
    public void syntaxError(
        Recognizer<?, ?> recognizer,
        Object offending,
        int line,
        int column,
        String message,
        RecognitionException cause) {
      int at = tokens.indexOf(offending);
      String what =
          at < 0 || tokens.get(at).getText().isEmpty()
              ? "Incomplete statement"
              : "Unexpected '" + ErrorText.abbreviated(tokens.get(at).getText()) + "'";
      throw new ShellException(
          Refusal.SYNTAX_ERROR, what + expected(at < 0 ? tokens : tokens.subList(0, at)), line);
    }

    private static String expected(List<Token> before) {
      List<Integer> types = NextWords.after(before).toList();
      return types.isEmpty() || types.size() > MOST_WORDS
          ? ""
          : types.stream()
              .map(FirstError::name)
              .distinct()
              .collect(Collectors.joining(", ", "; expected: ", ""));
    }

    private static String name(int type) {
      Vocabulary names = ShellLexer.VOCABULARY;
      String literal = names.getLiteralName(type);
      return literal == null
          ? names.getDisplayName(type).toLowerCase(Locale.ROOT)
          : literal.substring(1, literal.length() - 1);
    }
  }
}
