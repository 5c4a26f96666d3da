package io.levee.store;

/** Validates names without creating an encoder, which costs more than the record that asks. */
final class Unicode {

  private Unicode() {}

  /** Whether {@code text} has no unpaired surrogate, so that UTF-8 can encode it. */
  static boolean isValid(String text) {
    for (int i = 0; i < text.length(); ) {
      int codePoint = text.codePointAt(i);
      if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
        return false;
      }
      i += Character.charCount(codePoint);
    }
    return true;
  }
}
