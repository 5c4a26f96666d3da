package io.levee.cli.option;

import io.levee.cli.console.Printable;
import io.levee.leveldb.archive.RestorePoint;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads a commit or a time in an archive. The form alone decides: a number of up to twelve digits
 * is a commit, and one of 13 is milliseconds since 1970, which covers 2001 to 2286.
 */
public final class PointConverter implements ITypeConverter<RestorePoint> {

  /** For an option's help. */
  public static final String HELP =
      "A time has an offset, such as 2030-01-31T12:00:00Z, or is 13 digits of milliseconds since"
          + " 1970. A shorter number, or commit:N, is a commit.";

  private static final Pattern COMMIT = Pattern.compile("\\d{1,12}|commit:\\d{1,18}");
  private static final Pattern MILLIS = Pattern.compile("\\d{13}");

  @Override
  public RestorePoint convert(String text) {
    if (COMMIT.matcher(text).matches()) {
      return RestorePoint.ofCommit(Long.parseLong(text.replace("commit:", "")));
    }
    try {
      long millis =
          MILLIS.matcher(text).matches() ? Long.parseLong(text) : Times.parse(text).toEpochMilli();
      return RestorePoint.at(Instant.ofEpochMilli(millis));
    } catch (DateTimeParseException | ArithmeticException e) {
      throw new TypeConversionException(
          Printable.of("'" + text + "' is neither a time nor a commit. " + HELP));
    }
  }
}
