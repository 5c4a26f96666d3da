package io.levee.cli.transfer.format;

import io.levee.cli.option.Times;
import io.levee.store.Bytes;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A parsed JSON value and the name under which errors report it. */
public record Value(String name, Object json) {

  /** Reads a string, or the code units of one that is not valid Unicode. */
  public String text() {
    if (json instanceof String text) {
      return text;
    }
    return Text.fromUtf16(tagged(Text.UTF16).orElseThrow(() -> expected("a string")));
  }

  /** Reads UTF-8 text, or bytes tagged as Base64. */
  public Bytes bytes() {
    if (json instanceof String text && Text.isUnicode(text)) {
      return Bytes.utf8(text);
    }
    String encoded =
        tagged(Text.BASE64).orElseThrow(() -> expected("Unicode text or {\"base64\": ...}"));
    return Bytes.wrap(new Value(name, encoded).base64());
  }

  byte[] base64() {
    if (!(json instanceof String text)) {
      throw expected("a Base64 string");
    }
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw expected("a Base64 string");
    }
  }

  private Optional<String> tagged(String tag) {
    return json instanceof Map<?, ?> map && map.size() == 1 && map.get(tag) instanceof String text
        ? Optional.of(text)
        : Optional.empty();
  }

  public boolean flag() {
    if (json instanceof Boolean flag) {
      return flag;
    }
    throw expected("true or false");
  }

  /** Reads an integer, which may be written as a string. */
  public long integer(long min, long max) {
    OptionalLong value = exact();
    if (value.isEmpty() || value.getAsLong() < min || value.getAsLong() > max) {
      throw expected("an integer from " + min + " to " + max);
    }
    return value.getAsLong();
  }

  /** Reads an integer that is not negative. */
  public long count() {
    return integer(0, Long.MAX_VALUE);
  }

  private OptionalLong exact() {
    try {
      if (json instanceof BigDecimal number) {
        return OptionalLong.of(number.longValueExact());
      }
      return json instanceof String text
          ? OptionalLong.of(Long.parseLong(text))
          : OptionalLong.empty();
    } catch (ArithmeticException | NumberFormatException e) {
      return OptionalLong.empty();
    }
  }

  /** Reads milliseconds since the epoch, or a time as {@link Times#parse} does. */
  public long time() {
    OptionalLong millis = exact();
    try {
      return millis.isPresent()
          ? millis.getAsLong()
          : Times.parse(String.valueOf(json)).toEpochMilli();
    } catch (DateTimeParseException | ArithmeticException e) {
      throw expected("milliseconds since 1970, or a time such as \"2030-01-31T12:00:00Z\"");
    }
  }

  /** Reads a time at which something becomes due. One in seconds would make it due at once. */
  public long dueTime() {
    requireNoSeconds();
    return time();
  }

  /** Refuses a time that {@link #isInSeconds}. */
  public void requireNoSeconds() {
    if (isInSeconds()) {
      throw new IllegalArgumentException(
          secondsProblem()
              + " Write milliseconds, or a time such as \""
              + Instant.ofEpochSecond(time())
              + "\".");
    }
  }

  /**
   * Whether it is a number that means 1970 to 1973 in milliseconds, and 2001 or later in seconds.
   */
  public boolean isInSeconds() {
    long number = exact().orElse(0);
    return number >= 1_000_000_000L && number < 100_000_000_000L;
  }

  /** Describes a time that {@link #isInSeconds}. */
  public String secondsProblem() {
    return "%s is %d, which looks like seconds: as milliseconds it means %s."
        .formatted(Fields.quote(name), time(), Instant.ofEpochMilli(time()));
  }

  public <E extends Enum<E>> E constant(Class<E> type) {
    String wanted = text().replace('-', '_');
    for (E constant : type.getEnumConstants()) {
      if (constant.name().equalsIgnoreCase(wanted)) {
        return constant;
      }
    }
    throw expected(
        "one of "
            + Stream.of(type.getEnumConstants()).map(Text::of).collect(Collectors.joining(", ")));
  }

  public List<Value> list() {
    if (json instanceof List<?> elements) {
      return elements.stream().map(element -> new Value(name, element)).toList();
    }
    throw expected("an array");
  }

  /** Reads an object whose field names are the user's. */
  public Map<String, Value> map() {
    if (!(json instanceof Map<?, ?> fields)) {
      throw expected("an object");
    }
    Map<String, Value> values = new LinkedHashMap<>();
    fields.forEach((key, value) -> values.put((String) key, new Value(name + "." + key, value)));
    return values;
  }

  /** Reads an object with {@code reader}, which must use all of its fields. */
  public <T> T object(Function<Fields, T> reader) {
    Map<String, Object> copy = new LinkedHashMap<>();
    map().forEach((key, value) -> copy.put(key, value.json()));
    Fields fields = new Fields(copy);
    T result = reader.apply(fields);
    fields.requireAllRead();
    return result;
  }

  IllegalArgumentException expected(String what) {
    String found;
    if (json instanceof Map) {
      found = "an object";
    } else if (json instanceof List) {
      found = "an array";
    } else {
      found = json instanceof String text ? Fields.quote(text) : String.valueOf(json);
    }
    return new IllegalArgumentException(
        Fields.quote(name) + " must be " + what + ", not " + found + ".");
  }
}
