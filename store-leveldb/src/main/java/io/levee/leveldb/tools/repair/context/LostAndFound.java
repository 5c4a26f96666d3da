package io.levee.leveldb.tools.repair.context;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Names for data whose own name is lost. */
public final class LostAndFound {

  public static final String PREFIX = "lost+found";

  /** How many messages or items a {@code NameResolver} is shown. */
  public static final int SAMPLES = 32;

  private LostAndFound() {}

  /** A name with {@code id} in it; an earlier repair may have given out the plain one. */
  public static String name(long id, Predicate<String> taken) {
    String name = PREFIX + "-" + id;
    for (int suffix = 2; taken.test(name); suffix++) {
      name = PREFIX + "-" + id + "-" + suffix;
    }
    return name;
  }

  /** The most frequent answer; of equally frequent ones, the first. */
  public static <T> Optional<T> mostFrequent(Stream<T> answers) {
    Map<T, Integer> counts = new LinkedHashMap<>();
    answers.forEach(answer -> counts.merge(answer, 1, Integer::sum));
    return counts.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
  }
}
