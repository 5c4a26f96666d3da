package io.levee.cli.option;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the name of a destination or a subscription; an empty one is a variable that was unset. */
public final class NameConverter implements ITypeConverter<String> {

  @Override
  public String convert(String text) {
    if (text.isBlank()) {
      throw new TypeConversionException("the name must not be blank");
    }
    return text;
  }
}
