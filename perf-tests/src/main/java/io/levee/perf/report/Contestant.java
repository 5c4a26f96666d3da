package io.levee.perf.report;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Who took part, as people are told. Each keeps its colour in all charts of all reports.
 *
 * @param name as workloads and results have it
 * @param title a plain name
 * @param about what it is
 * @param colour the number of its colour, from 0 to {@link #COLOURS} - 1
 * @param dashed whether its lines are; tells two of one colour apart
 */
record Contestant(String name, String title, String about, int colour, boolean dashed) {

  /** How many colours the page has, all of them different to colour-blind people, too. */
  static final int COLOURS = 8;

  private static final Map<String, Contestant> KNOWN =
      List.of(
              new Contestant(
                  "levee",
                  "Levee",
                  "this store, as ActiveMQ uses it: what is consumed at once is not written",
                  0,
                  false),
              new Contestant(
                  "levee-store",
                  "Levee without adapter",
                  "this store by its own interface, without the work for a broker",
                  5,
                  false),
              new Contestant(
                  "levee-direct",
                  "Levee called directly",
                  "the adapter for ActiveMQ, called by the sending threads",
                  0,
                  true),
              new Contestant(
                  "leveldb",
                  "LevelDB alone",
                  "the library below this store, with our keys. One thread writes a message for each of the"
                      + " threads asked for, and forces them together: the best case, in which nobody is woken",
                  7,
                  false),
              new Contestant(
                  "rocksdb", "RocksDB", "that library, written as LevelDB alone is", 3, true),
              new Contestant(
                  "h2-mvstore",
                  "H2 MVStore",
                  "the map below the H2 database, written as LevelDB alone is",
                  2,
                  true),
              new Contestant(
                  "kahadb",
                  "KahaDB",
                  "the store that ActiveMQ comes with, as it comes: outside of transactions it forces each"
                      + " message by itself, unless that was consumed before its turn came",
                  1,
                  false),
              new Contestant(
                  "kahadb-direct",
                  "KahaDB called directly",
                  "KahaDB, called by the sending threads",
                  1,
                  true),
              new Contestant(
                  "kahadb-serial",
                  "KahaDB store-first",
                  "KahaDB with concurrentStoreAndDispatchQueues=false: it stores each message before"
                      + " a consumer gets it, and forces several together",
                  4,
                  false),
              new Contestant(
                  "kahadb-unsynced",
                  "KahaDB unsynced",
                  "KahaDB that does not wait for the disk: a power cut takes messages",
                  3,
                  false),
              new Contestant(
                  "jdbc-h2",
                  "H2 database",
                  "ActiveMQ with its tables in an H2 database, which does not wait for the disk: a power"
                      + " cut takes messages",
                  7,
                  true),
              new Contestant(
                  "jdbc-postgresql",
                  "PostgreSQL",
                  "ActiveMQ with its tables in a PostgreSQL database",
                  6,
                  true),
              new Contestant(
                  "artemis",
                  "Artemis",
                  "ActiveMQ Artemis, another broker, with its journal on files",
                  5,
                  false),
              new Contestant(
                  "qpid",
                  "Qpid Broker-J",
                  "another broker, with its store on Berkeley DB",
                  4,
                  true),
              new Contestant(
                  "levee-packed", "Levee in packs", "a topic, 100 messages in a commit", 0, false),
              new Contestant(
                  "levee-single", "Levee one by one", "a topic, a message in a commit", 5, true),
              new Contestant("chronicle", "Chronicle Queue", "a log in mapped files", 4, true),
              new Contestant(
                  "memory",
                  "Memory only",
                  "nothing is stored on the disk: the most that the broker allows",
                  2,
                  false),
              new Contestant(
                  "raw-log",
                  "Plain file",
                  "a file that is only appended to: the most that the disk allows",
                  6,
                  false))
          .stream()
          .collect(Collectors.toMap(Contestant::name, Function.identity()));

  /** Those of these names, in their order; one that is not known here is told by its name. */
  static Map<String, Contestant> all(Collection<String> names) {
    Map<String, Contestant> all = new LinkedHashMap<>();
    List<Contestant> free = new ArrayList<>(free(names));
    for (String name : names) {
      all.computeIfAbsent(name, n -> KNOWN.containsKey(n) ? KNOWN.get(n) : other(n, free));
    }
    return all;
  }

  private static Contestant other(String name, List<Contestant> free) {
    Contestant looks = free.remove(0);
    free.add(looks);
    return new Contestant(name, name, "", looks.colour, looks.dashed);
  }

  /** Looks that nobody of {@code names} has, and all others after them. */
  private static List<Contestant> free(Collection<String> names) {
    List<Contestant> free = new ArrayList<>();
    List<Contestant> taken = new ArrayList<>();
    for (int looks = 0; looks < 2 * COLOURS; looks++) {
      Contestant next = new Contestant("", "", "", looks % COLOURS, looks >= COLOURS);
      boolean isTaken =
          names.stream()
              .filter(KNOWN::containsKey)
              .map(KNOWN::get)
              .anyMatch(each -> each.colour == next.colour && each.dashed == next.dashed);
      (isTaken ? taken : free).add(next);
    }
    free.addAll(taken);
    return free;
  }

  /** Whether it is described here. */
  static boolean isKnown(String name) {
    return KNOWN.containsKey(name);
  }
}
