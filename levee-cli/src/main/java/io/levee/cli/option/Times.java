package io.levee.cli.option;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses times as ISO 8601, {@code date} and PostgreSQL print them. */
public final class Times {

  private static final Pattern VARIANT =
      Pattern.compile(
          "(?<date>\\d{4}-\\d\\d-\\d\\d)[Tt ](?<time>[\\d:.,]+) ?"
              + "(?:[Zz]|UTC|(?<hours>[+-]\\d\\d)(?::?(?<minutes>\\d\\d))?)");

  private Times() {}

  /**
   * Returns the instant of a time with an offset. A time without one is refused, because its zone
   * would be a guess. So is a zone abbreviation other than UTC, because many are ambiguous.
   *
   * @throws java.time.format.DateTimeParseException if {@code text} is no such time
   */
  public static Instant parse(String text) {
    Matcher variant = VARIANT.matcher(text);
    return OffsetDateTime.parse(variant.matches() ? toIso(variant) : text).toInstant();
  }

  private static String toIso(Matcher time) {
    String hours = time.group("hours");
    String minutes = time.group("minutes");
    String offset = hours == null ? "Z" : hours + ":" + (minutes == null ? "00" : minutes);
    return time.group("date") + "T" + time.group("time").replace(',', '.') + offset;
  }
}
