package io.levee.faults.store.child;

import io.levee.leveldb.StoreOptions;
import java.util.SplittableRandom;

/** The store options that campaigns vary, in a form that can be passed to a child process. */
public record StoreSettings(
    int writeBufferBytes, long reserveBytes, long housekeepingMillis, boolean skipDamaged) {

  /** A write buffer of 64 to 256 KiB keeps checkpoints, segment reuse and relocation busy. */
  public static StoreSettings random(SplittableRandom random) {
    return new StoreSettings((64 << 10) << random.nextInt(3), 0, 20, false);
  }

  public static StoreSettings parse(String text) {
    String[] fields = text.split(",", -1);
    return new StoreSettings(
        Integer.parseInt(fields[0]),
        Long.parseLong(fields[1]),
        Long.parseLong(fields[2]),
        Boolean.parseBoolean(fields[3]));
  }

  public String format() {
    return writeBufferBytes + "," + reserveBytes + "," + housekeepingMillis + "," + skipDamaged;
  }

  public StoreSettings withReserve(long bytes) {
    return new StoreSettings(writeBufferBytes, bytes, housekeepingMillis, skipDamaged);
  }

  public StoreSettings withoutHousekeeping() {
    return new StoreSettings(writeBufferBytes, reserveBytes, 0, skipDamaged);
  }

  public StoreSettings withSkipDamaged(boolean skip) {
    return new StoreSettings(writeBufferBytes, reserveBytes, housekeepingMillis, skip);
  }

  public StoreOptions options() {
    return StoreOptions.DEFAULT
        .withWriteBufferBytes(writeBufferBytes)
        .withDiskReserveBytes(reserveBytes)
        .withHousekeepingIntervalMillis(housekeepingMillis)
        .withSkipDamagedMessages(skipDamaged);
  }
}
