package io.levee.cli.option;

import io.levee.store.ByteSizes;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads sizes as they are written in {@code activemq.xml}: {@code 4096}, {@code 1.5gb}. */
public class SizeConverter implements ITypeConverter<Long> {

  private final long least;

  SizeConverter() {
    this(0);
  }

  private SizeConverter(long least) {
    this.least = least;
  }

  /** The same where nothing will not do. */
  public static final class NotZero extends SizeConverter {
    NotZero() {
      super(1);
    }
  }

  @Override
  public final Long convert(String text) {
    long bytes = bytes(text);
    if (bytes < least) {
      throw new TypeConversionException(
          "'" + text + "' is too small; the minimum is " + least + " byte");
    }
    return bytes;
  }

  private static long bytes(String text) {
    try {
      return ByteSizes.parse(text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }
}
