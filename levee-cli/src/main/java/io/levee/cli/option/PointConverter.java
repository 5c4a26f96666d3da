package io.levee.cli.option;

import io.levee.leveldb.archive.RestorePoint;
import io.levee.store.DurationText;
import io.levee.store.PlainText;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads a commit or a time in an archive. The form alone decides: a number of up to twelve digits
 * is a commit, and one of 13 is milliseconds since 1970, which covers 2001 to 2286.
 */
public class PointConverter implements ITypeConverter<PointConverter.Point> {

  /** For an option's help. */
  public static final String HELP =
      "A time has an offset (2030-01-31T12:00:00Z), is local ('2030-01-31 12:00:00,123', 12:00 or"
          + " 2030-01-31), is an age (30s, 10m, 2h, 7d), or is 13 digits of milliseconds since 1970."
          + " A shorter number, or commit:N, is a commit.";

  /** A point, and how it was understood if its text leaves room for doubt. */
  public record Point(RestorePoint value, Optional<String> reading) {}

  /** For the inclusive end of a range, where a date includes its whole day. */
  public static final class End extends PointConverter {
    End() {
      super(Clock.system(ZoneId.systemDefault()), true);
    }
  }

  private static final String AGE = "\\d{1,9}[smhd]";
  private static final String DATE = "\\d{4}-\\d\\d-\\d\\d";
  private static final String TIME = "\\d\\d:[\\d:.]+";
  private static final Pattern DATE_AS_NUMBER =
      Pattern.compile("(20\\d\\d)(0[1-9]|1[0-2])([0-3]\\d)(?:\\d\\d){0,3}");

  private final Clock clock;
  private final boolean end;

  PointConverter() {
    this(Clock.system(ZoneId.systemDefault()), false);
  }

  PointConverter(Clock clock, boolean end) {
    this.clock = clock;
    this.end = end;
  }

  @Override
  public Point convert(String text) {
    if (text.matches("\\d{1,12}|commit:\\d{1,18}")) {
      return new Point(
          RestorePoint.ofCommit(Long.parseLong(text.replace("commit:", ""))),
          doubt(text).map(advice -> text + " is read as a commit. " + advice));
    }
    try {
      Optional<Instant> chosen = choose(text);
      long millis =
          text.matches("\\d{13}")
              ? Long.parseLong(text)
              : chosen.orElseGet(() -> Times.parse(text)).toEpochMilli();
      Instant time = Instant.ofEpochMilli(millis);
      return new Point(
          RestorePoint.at(time),
          chosen.map(
              any -> "%s is %s (local time zone: %s).".formatted(text, time, clock.getZone())));
    } catch (DateTimeException | ArithmeticException e) {
      throw new TypeConversionException(
          PlainText.of(
              "'" + text + "' is neither a time nor a commit. " + doubt(text).orElse(HELP)));
    }
  }

  private static Optional<String> doubt(String number) {
    Matcher date = DATE_AS_NUMBER.matcher(number);
    if (date.matches()) {
      return Optional.of(date.replaceFirst("If it is a date, write $1-$2-$3 or $1-$2-$3THH:MM."));
    }
    return number.matches("\\d{10}")
        ? Optional.of(
            "If it is %s in seconds since 1970, append 000 for milliseconds."
                .formatted(Instant.ofEpochSecond(Long.parseLong(number))))
        : Optional.empty();
  }

  /** Empty unless the time depends on this machine's clock or zone. */
  private Optional<Instant> choose(String text) {
    String iso = text.replace(',', '.').replace(' ', 'T');
    if (text.matches(AGE)) {
      return Optional.of(clock.instant().minusMillis(DurationText.millis(text)));
    }
    if (iso.matches(DATE)) {
      Instant midnight =
          LocalDate.parse(iso).plusDays(end ? 1 : 0).atStartOfDay(clock.getZone()).toInstant();
      return Optional.of(end ? midnight.minusMillis(1) : midnight);
    }
    if (iso.matches(TIME)) {
      return Optional.of(local(LocalDate.now(clock).atTime(LocalTime.parse(iso))));
    }
    return iso.matches(DATE + "T" + TIME)
        ? Optional.of(local(LocalDateTime.parse(iso)))
        : Optional.empty();
  }

  private Instant local(LocalDateTime time) {
    if (clock.getZone().getRules().getValidOffsets(time).size() != 1) {
      throw new TypeConversionException(
          "A clock change in %s skips or repeats %s. Add its offset, such as %s"
              .formatted(clock.getZone(), time, time.atZone(clock.getZone()).getOffset()));
    }
    return time.atZone(clock.getZone()).toInstant();
  }
}
