package io.levee.cli.option;

import io.levee.engine.IndexType;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the name of an index. */
public final class IndexConverter implements ITypeConverter<IndexType> {

  @Override
  public IndexType convert(String text) {
    try {
      return IndexType.parse(text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }
}
