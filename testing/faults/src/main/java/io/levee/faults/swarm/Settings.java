package io.levee.faults.swarm;

import io.levee.testkit.process.Platform;
import java.util.SplittableRandom;

/**
 * The front end and the store options of a seed, in a form that can be passed to a child JVM.
 *
 * @param identities whether the embedded store's messages have an identity; a broker's always do
 */
record Settings(
    boolean broker,
    String index,
    int writeBufferBytes,
    int inlineBytes,
    int chunkBytes,
    int logValueBytes,
    long reserveBytes,
    boolean identities) {

  /** The embedded store's housekeeping interval. A broker's is fixed at one second. */
  static final int HOUSEKEEPING_MILLIS = 40;

  private static final int KIB = 1 << 10;
  private static final int NO_LOGGED_VALUES = 1 << 20;

  /** Small write buffers let a store age within a megabyte or two. */
  static Settings random(SplittableRandom random, boolean broker, long reserveBytes) {
    return new Settings(
        broker,
        random.nextInt(5) == 0 || !Platform.hasLevelDb() ? "rocksdb" : "leveldb",
        oneOf(random, 64, 64, 64, 128, 128, 256) * KIB,
        oneOf(random, 0, KIB, 4 * KIB, 4 * KIB, 4 * KIB, 64 * KIB),
        oneOf(random, 4, 16, 256, 256) * KIB,
        oneOf(random, 1, 64, 256, 256, 256, 256, 256, KIB, NO_LOGGED_VALUES),
        reserveBytes,
        random.nextBoolean());
  }

  private static int oneOf(SplittableRandom random, int... values) {
    return values[random.nextInt(values.length)];
  }

  static Settings parse(String text) {
    String[] fields = text.split(",", -1);
    return new Settings(
        fields[0].equals("broker"),
        fields[1],
        Integer.parseInt(fields[2]),
        Integer.parseInt(fields[3]),
        Integer.parseInt(fields[4]),
        Integer.parseInt(fields[5]),
        Long.parseLong(fields[6]),
        Boolean.parseBoolean(fields[7]));
  }

  String format() {
    return "%s,%s,%s,%s,%s,%s,%s,%s"
        .formatted(
            frontEnd(),
            index,
            writeBufferBytes,
            inlineBytes,
            chunkBytes,
            logValueBytes,
            reserveBytes,
            identities);
  }

  String frontEnd() {
    return broker ? "broker" : "embedded";
  }

  /** Returns whether values stay in the commit log, so that the collector has any to move. */
  boolean logsValues() {
    return logValueBytes != NO_LOGGED_VALUES;
  }
}
