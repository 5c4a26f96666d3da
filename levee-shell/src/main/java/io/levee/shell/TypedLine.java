package io.levee.shell;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import org.antlr.v4.runtime.Token;
import org.jline.reader.CompletingParsedLine;
import org.jline.reader.EOFError;

/**
 * The input so far, for the terminal's completion.
 *
 * @param line the text
 * @param cursor the cursor's offset in code points, the unit of both the terminal and the tokens
 * @param tokens those of the current statement, up to the cursor
 */
record TypedLine(String line, int cursor, List<Token> tokens) implements CompletingParsedLine {

  /** Reads lines, and asks for another one until a statement has its semicolon. */
  static final class Parser implements org.jline.reader.Parser {
    @Override
    public TypedLine parse(String line, int cursor, ParseContext context) {
      if (context == ParseContext.ACCEPT_LINE && !isComplete(lastStatement(line))) {
        throw new EOFError(-1, -1, "a statement ends with a semicolon");
      }
      int end = line.offsetByCodePoints(0, Math.min(cursor, line.codePointCount(0, line.length())));
      return new TypedLine(line, cursor, lastStatement(line.substring(0, end)));
    }

    private static boolean isComplete(List<Token> last) {
      return last.isEmpty() || StatementSource.isComplete(last);
    }

    private static List<Token> lastStatement(String text) {
      StatementSource statements = new StatementSource(new StringReader(text));
      List<Token> last = List.of();
      try {
        for (List<Token> next = statements.next(); !next.isEmpty(); next = statements.next()) {
          last = next;
        }
      } catch (ShellException tooLarge) {
        return List.of(); // accepts the line; running it reports the same error
      }
      return last;
    }
  }

  /** The token that is being typed; empty between tokens. */
  @Override
  public String word() {
    Token last = tokens.isEmpty() ? null : tokens.getLast();
    boolean touched = last != null && last.getStopIndex() + 1 == cursor;
    return touched && Character.isLetterOrDigit(last.getText().codePointAt(0))
        ? last.getText()
        : "";
  }

  /** The tokens before {@link #word}. */
  List<Token> before() {
    return word().isEmpty() ? tokens : tokens.subList(0, tokens.size() - 1);
  }

  @Override
  public int wordCursor() {
    return word().length();
  }

  @Override
  public int wordIndex() {
    return before().size();
  }

  @Override
  public List<String> words() {
    List<String> words = new ArrayList<>();
    before().forEach(token -> words.add(token.getText()));
    words.add(word());
    return words;
  }

  @Override
  public CharSequence escape(CharSequence candidate, boolean complete) {
    return candidate;
  }

  @Override
  public int rawWordCursor() {
    return wordCursor();
  }

  @Override
  public int rawWordLength() {
    return word().length();
  }
}
