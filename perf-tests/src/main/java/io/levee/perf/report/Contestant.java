package io.levee.perf.report;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * How reports present a peer. It has the same colour in every chart.
 *
 * @param name its name in workloads and results
 * @param title its display name
 * @param about its description
 * @param colour the number of its colour, from 0 to {@link #COLOURS} - 1
 * @param dashed whether its lines are dashed, which separates two peers of one colour
 */
record Contestant(String name, String title, String about, int colour, boolean dashed) {

  /** The number of colours on the page. Colour-blind readers can tell them apart. */
  static final int COLOURS = 8;

  private static final Map<String, Contestant> KNOWN =
      List.of(
              new Contestant(
                  "levee",
                  "Levee",
                  "Levee as ActiveMQ uses it, with concurrent store and dispatch: a message that is"
                      + " acknowledged before its commit is not written",
                  0,
                  false),
              new Contestant(
                  "levee-archive",
                  "Levee with archive",
                  "Levee with continuous backup into a directory on the same disk",
                  2,
                  true),
              new Contestant(
                  "baseline",
                  "Levee baseline",
                  "another build of Levee, whose commit is in the environment",
                  3,
                  false),
              new Contestant(
                  "variant",
                  "Levee variant",
                  "Levee with further JVM options, which are in the environment",
                  7,
                  true),
              new Contestant(
                  "levee-store",
                  "Levee without adapter",
                  "the embedded store, without the ActiveMQ adapter",
                  5,
                  false),
              new Contestant(
                  "kahadb",
                  "KahaDB",
                  "ActiveMQ's default store with default settings: outside transactions it syncs each"
                      + " message separately, unless the message is consumed first",
                  1,
                  false),
              new Contestant(
                  "kahadb-serial",
                  "KahaDB tuned",
                  "KahaDB with concurrentStoreAndDispatchQueues=false: it stores each message before"
                      + " dispatch, and concurrent sends share an fsync",
                  4,
                  false),
              new Contestant(
                  "artemis",
                  "Artemis",
                  "the ActiveMQ Artemis broker with its NIO journal",
                  5,
                  false),
              new Contestant(
                  "levee-packed",
                  "Levee batched",
                  "a log topic, 100 messages per commit",
                  0,
                  false),
              new Contestant(
                  "levee-single",
                  "Levee unbatched",
                  "a log topic, one message per commit",
                  5,
                  true),
              new Contestant(
                  "memory",
                  "Memory only",
                  "ActiveMQ's in-memory store: the upper bound set by the broker",
                  2,
                  false),
              new Contestant(
                  "bare-journal",
                  "Bare journal",
                  "the in-memory store plus one synced append per commit, without an index or"
                      + " recovery: the upper bound set by the broker and the disk together",
                  7,
                  false),
              new Contestant(
                  "raw-log",
                  "Plain file",
                  "an append-only file: the upper bound set by the disk",
                  6,
                  false))
          .stream()
          .collect(Collectors.toMap(Contestant::name, Function.identity()));

  /** Returns the peers with these names, in order. An unknown peer has its name as its title. */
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

  /** Returns the line styles, starting with those that no peer in {@code names} uses. */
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
