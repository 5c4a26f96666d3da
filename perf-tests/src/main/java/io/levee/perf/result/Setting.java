package io.levee.perf.result;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * One combination of what a workload varies, such as 16 threads and 1,024 bytes.
 *
 * @param values each by its name, in the order in which they are shown
 */
public record Setting(@JsonValue Map<String, Long> values) {

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public Setting {
    values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
  }

  /** Every combination of the given values; the last name varies fastest. */
  public static List<Setting> combinations(Map<String, List<Long>> choices) {
    List<Map<String, Long>> all = List.of(Map.of());
    for (Map.Entry<String, List<Long>> choice : choices.entrySet()) {
      List<Map<String, Long>> longer = new ArrayList<>();
      for (Map<String, Long> begun : all) {
        for (Long value : choice.getValue()) {
          Map<String, Long> next = new LinkedHashMap<>(begun);
          next.put(choice.getKey(), value);
          longer.add(next);
        }
      }
      all = longer;
    }
    return all.stream().map(Setting::new).toList();
  }

  /**
   * Returns the named value.
   *
   * @throws IllegalArgumentException if the workload does not set it
   */
  public int get(String name) {
    Long value = values.get(name);
    if (value == null) {
      throw new IllegalArgumentException("the workload must set '" + name + "'; it has " + this);
    }
    return Math.toIntExact(value);
  }

  /** Returns the named value, or {@code otherwise} if the workload does not set it. */
  public int get(String name, int otherwise) {
    return values.containsKey(name) ? get(name) : otherwise;
  }

  /** Whether it has all of these values. */
  public boolean has(Map<String, Long> some) {
    return values.entrySet().containsAll(some.entrySet());
  }

  /** Returns a copy with some values replaced. */
  public Setting with(Map<String, Long> others) {
    Map<String, Long> changed = new LinkedHashMap<>(values);
    changed.putAll(others);
    return new Setting(changed);
  }

  /** {@code template} with each {@code {name}} replaced by its value. */
  public String fill(String template) {
    String filled = template;
    for (Map.Entry<String, Long> value : values.entrySet()) {
      filled = filled.replace("{" + value.getKey() + "}", value.getValue().toString());
    }
    return filled;
  }

  @Override
  public String toString() {
    return values.entrySet().stream()
        .map(value -> value.getKey() + "=" + value.getValue())
        .collect(Collectors.joining(" "));
  }
}
