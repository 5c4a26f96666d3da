package io.levee.shell;

import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.util.Locale;

/** Counts the lines of a script, and stops the lexer before one statement can fill the heap. */
final class ScriptReader extends Reader {

  static final int MAX_CHARACTERS = 8_000_000;

  private final Reader script;
  private int line = 1;
  private int statementLine = 1;
  private int statementCharacters;

  ScriptReader(Reader script) {
    this.script = script;
  }

  /** Restarts the count for a statement that may begin on {@code line}. */
  void beginStatement(int line) {
    statementLine = line;
    statementCharacters = 0;
  }

  ShellException tooLarge(int limit, String unit) {
    return new ShellException(
        Refusal.STATEMENT_TOO_LARGE,
        String.format(
            Locale.ROOT,
            "The statement has more than %,d %s. Split it, or look for an unclosed quote."
                + " Nothing after it was run.",
            limit,
            unit),
        statementLine);
  }

  @Override
  public int read(char[] buffer, int offset, int length) throws IOException {
    int count;
    try {
      count = script.read(buffer, offset, length);
    } catch (CharacterCodingException e) {
      throw new ShellException(
          Refusal.SYNTAX_ERROR,
          "This line or the next is not valid UTF-8. Save the script as UTF-8. Nothing after it was run.",
          line);
    }
    for (int i = 0; i < count; i++) {
      line += buffer[offset + i] == '\n' ? 1 : 0;
    }
    statementCharacters += Math.max(count, 0);
    if (statementCharacters > MAX_CHARACTERS) {
      throw tooLarge(MAX_CHARACTERS, "characters");
    }
    return count;
  }

  @Override
  public void close() throws IOException {
    script.close();
  }
}
