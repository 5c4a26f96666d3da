package io.levee.cli.option;

import io.levee.store.PlainText;
import java.util.List;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the name of a queue or JMS topic, with or without its prefix. */
public final class DestinationNames {

  private static final List<String> PREFIXES =
      List.of("queue://", "topic://", "dlc://", "log://", "scheduler://", "collection://");

  private DestinationNames() {}

  /** Returns the bare name of a queue. */
  public static final class Queue implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      return bare(text, "queue");
    }
  }

  /** Returns the bare name of a JMS topic. */
  public static final class Topic implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      return bare(text, "topic");
    }
  }

  private static String bare(String text, String kind) {
    String prefix = kind + "://";
    if (text.startsWith(prefix)) {
      return new NameConverter().convert(text.substring(prefix.length()));
    }
    // ActiveMQ reads the prefixes in a list of names itself.
    if (!text.contains(",") && PREFIXES.stream().anyMatch(text::startsWith)) {
      throw new TypeConversionException(
          PlainText.of("%s is not a %s. Write NAME or %sNAME".formatted(text, kind, prefix)));
    }
    return new NameConverter().convert(text);
  }
}
