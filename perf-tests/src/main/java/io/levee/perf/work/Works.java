package io.levee.perf.work;

import io.levee.perf.result.Setting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The kinds of work by the names that workloads give them. */
public final class Works {

  /** The kinds whose round opens the store of an earlier process. */
  public static final List<String> REOPENING = List.of("restarts", "store-backlogs");

  /** The kind that drains an {@link InterleavedBacklog}. */
  public static final String INTERLEAVED = "interleaved-drains";

  /** The kinds whose clients can use a broker in another process. */
  public static final List<String> REMOTE =
      List.of("sends", "durable-topic-sends", "fan-outs", "xa-transactions", INTERLEAVED);

  /** The peer that has no broker in {@code sends}, and shows the disk's limit. */
  public static final String DISK_LIMIT = "raw-log";

  /** Creates the work for a peer, in a new or used directory. */
  @FunctionalInterface
  private interface Maker {
    Work make(String contestant, Path directory, Setting setting);
  }

  private static final Map<String, Maker> ALL =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("store-sends", StoreSends::new),
              Map.entry("store-backlogs", StoreBacklogs::new),
              Map.entry("sends", Works::sends),
              Map.entry("durable-topic-sends", DurableTopicSends::new),
              Map.entry("fan-outs", FanOuts::new),
              Map.entry("disk-use", DiskUse::new),
              Map.entry(INTERLEAVED, InterleavedDrains::new),
              Map.entry("catch-ups", CatchUps::new),
              Map.entry("expiries", Expiries::new),
              Map.entry("restarts", Restarts::new),
              Map.entry("xa-transactions", XaTransactions::new),
              Map.entry("logs", Logs::replayed),
              Map.entry("log-groups", Logs::shared)));

  private Works() {}

  /** All names. */
  public static Set<String> names() {
    return ALL.keySet();
  }

  /**
   * Returns the named work.
   *
   * @throws IllegalArgumentException if there is none, or the setting lacks a value
   */
  public static Work open(String name, String contestant, Path directory, Setting setting) {
    Maker maker = ALL.get(name);
    if (maker == null) {
      throw new IllegalArgumentException(
          "unknown work '%s'; available: %s".formatted(name, names()));
    }
    return maker.make(contestant, directory, setting);
  }

  /** Returns one of the {@link #REMOTE} kinds, for the broker at {@code address}. */
  public static Work openRemote(
      String name,
      String contestant,
      Path directory,
      Setting setting,
      String address,
      String queuePrefix) {
    BrokerWork work = (BrokerWork) open(name, contestant, directory, setting);
    work.useBrokerAt(address, queuePrefix);
    return work;
  }

  private static Work sends(String contestant, Path directory, Setting setting) {
    return contestant.equals(DISK_LIMIT)
        ? new DiskLimit(contestant, directory, setting)
        : new Sends(contestant, directory, setting);
  }
}
