package io.levee.conformance.agent;

import java.util.ArrayList;
import java.util.List;

/**
 * Which store the brokers of a test get.
 *
 * @param levee Levee in the place of KahaDB; otherwise they keep KahaDB
 * @param inMemoryToo whether a broker that is not persistent gets that store as well, in a
 *     directory of its own
 * @param asKahaDb whether Levee is handed over as an object of KahaDB's class
 */
public record StoreChoice(boolean levee, boolean inMemoryToo, boolean asKahaDb) {

  private static final String LEVEE = "levee";
  private static final String IN_MEMORY_TOO = "memory";
  private static final String AS_KAHA_DB = "cast";

  /** Reads what {@link #toString} wrote. */
  static StoreChoice parse(String text) {
    List<String> words = List.of(text.split("\\+"));
    return new StoreChoice(
        words.contains(LEVEE), words.contains(IN_MEMORY_TOO), words.contains(AS_KAHA_DB));
  }

  /** What the agent is started with. */
  @Override
  public String toString() {
    List<String> words = new ArrayList<>();
    words.add(levee ? LEVEE : "kahadb");
    if (inMemoryToo) {
      words.add(IN_MEMORY_TOO);
    }
    if (asKahaDb) {
      words.add(AS_KAHA_DB);
    }
    return String.join("+", words);
  }
}
