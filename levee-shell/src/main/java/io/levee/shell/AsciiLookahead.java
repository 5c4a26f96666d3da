package io.levee.shell;

import java.io.Reader;
import org.antlr.v4.runtime.UnbufferedCharStream;

/**
 * Shows the lexer an ASCII character of the same class in place of any other. Tokens keep their
 * real text. ANTLR caches transitions only for ASCII, and is many times slower without them.
 */
final class AsciiLookahead extends UnbufferedCharStream {

  AsciiLookahead(Reader script) {
    super(script);
  }

  /** The classes are those of NAME, SPACE and OTHER in the grammar. */
  @Override
  public int LA(int offset) {
    int c = super.LA(offset);
    if (c < 0x80 || Character.isDigit(c) || !Character.isDefined(c)) {
      return c; // no ASCII character is like such a digit, and the grammar may know newer letters
    }
    if (Character.isLetter(c)) {
      return '_';
    }
    return c == 0xA0 || c == 0xFEFF ? ' ' : '~';
  }
}
