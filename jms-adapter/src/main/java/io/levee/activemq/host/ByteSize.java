package io.levee.activemq.host;

import io.levee.store.ByteSizes;

/** A property that is a size, in the syntax of {@link ByteSizes}. */
public final class ByteSize {

  private ByteSize() {}

  /**
   * The bytes that {@code text} stands for.
   *
   * @param property what it was given for, for the error message
   */
  public static long parse(String property, String text) {
    return BadProperty.check(property, () -> ByteSizes.parse(text));
  }
}
