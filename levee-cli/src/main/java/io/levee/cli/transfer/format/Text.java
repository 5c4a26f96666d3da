package io.levee.cli.transfer.format;

import io.levee.store.Bytes;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;

/** The representations of text that JSON tools would damage. */
final class Text {

  /** Tags the hexadecimal UTF-16 code units of text with an unpaired surrogate. */
  static final String UTF16 = "utf16";

  /** Tags bytes that are not readable text. */
  static final String BASE64 = "base64";

  private Text() {}

  static boolean isUnicode(String text) {
    for (int i = 0; i < text.length(); i++) {
      char unit = text.charAt(i);
      if (Character.isSurrogate(unit)) {
        if (i + 1 == text.length() || !Character.isSurrogatePair(unit, text.charAt(i + 1))) {
          return false;
        }
        i++;
      }
    }
    return true;
  }

  static String toUtf16(String text) {
    ByteBuffer units = ByteBuffer.allocate(2 * text.length());
    units.asCharBuffer().put(text);
    return HexFormat.of().formatHex(units.array());
  }

  static String fromUtf16(String hex) {
    if (hex.length() % 4 != 0 || !hex.chars().allMatch(HexFormat::isHexDigit)) {
      throw new IllegalArgumentException(
          "A utf16 value needs four hexadecimal digits per character.");
    }
    return ByteBuffer.wrap(HexFormat.of().parseHex(hex)).asCharBuffer().toString();
  }

  /** The bytes as text, if they are UTF-8 without control characters other than white space. */
  static Optional<String> readable(Bytes bytes) {
    String text = bytes.toUtf8();
    for (int i = 0; i < text.length(); i++) {
      char unit = text.charAt(i);
      boolean replaced = unit == 0xFFFD;
      if (replaced || (unit < ' ' && unit != '\t' && unit != '\n' && unit != '\r')) {
        return Optional.empty();
      }
    }
    return Optional.of(text);
  }

  /** The name of an enum constant in the format: {@code DEAD_LETTER} is {@code dead-letter}. */
  static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
