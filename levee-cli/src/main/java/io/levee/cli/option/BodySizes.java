package io.levee.cli.option;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the size of a body, which has to fit into memory many times. */
public final class BodySizes implements ITypeConverter<Integer> {

  public static final int MAX_BYTES = 64 << 20;

  @Override
  public Integer convert(String text) {
    long bytes = new SizeConverter().convert(text);
    if (bytes > MAX_BYTES) {
      throw new TypeConversionException("'" + text + "' exceeds the maximum body size of 64mb");
    }
    return (int) bytes;
  }
}
