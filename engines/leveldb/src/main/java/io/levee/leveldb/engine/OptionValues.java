package io.levee.leveldb.engine;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The content of an immutable options class.
 *
 * @param changed the values that differ from their defaults
 */
public record OptionValues(Map<Option<?>, Object> changed) {

  public static final OptionValues DEFAULTS = new OptionValues(Map.of());

  /** One option, with its name, its default and its range. Compared by identity. */
  public static final class Option<T> {
    private final String name;
    private final T defaultValue;
    private final Consumer<T> check;

    private Option(String name, T defaultValue, Consumer<T> check) {
      this.name = name;
      this.defaultValue = defaultValue;
      this.check = check;
    }

    public static <T> Option<T> of(String name, T defaultValue) {
      return new Option<>(name, defaultValue, value -> Objects.requireNonNull(value, name));
    }

    public static Option<Integer> ofInt(String name, int defaultValue, int least, int most) {
      return new Option<>(name, defaultValue, value -> within(name, value, least, most));
    }

    public static Option<Long> ofLong(String name, long defaultValue, long least, long most) {
      return new Option<>(name, defaultValue, value -> within(name, value, least, most));
    }

    @Override
    public String toString() {
      return name;
    }
  }

  @SuppressWarnings("unchecked") // with() stores only a T
  public <T> T get(Option<T> option) {
    return (T) changed.getOrDefault(option, option.defaultValue);
  }

  /** Returns a copy with {@code value}. Throws {@link IllegalArgumentException} if out of range. */
  public <T> OptionValues with(Option<T> option, T value) {
    option.check.accept(value);
    Map<Option<?>, Object> next = new HashMap<>(changed);
    next.put(option, value);
    next.remove(option, option.defaultValue);
    return new OptionValues(Map.copyOf(next));
  }

  static void within(String name, long value, long least, long most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(
          "%s must be %d to %d, not %d".formatted(name, least, most, value));
    }
  }
}
