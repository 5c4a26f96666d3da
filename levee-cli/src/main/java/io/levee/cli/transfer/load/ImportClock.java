package io.levee.cli.transfer.load;

import java.time.Instant;
import java.time.InstantSource;

/**
 * The store's clock during an import. Setting it back restores the times that the store records.
 */
final class ImportClock implements InstantSource {

  private volatile long fixedMillis;

  long fixedMillis() {
    return fixedMillis;
  }

  /** 0 means the real time. */
  void fix(long millis) {
    fixedMillis = millis;
  }

  /** Never ahead of the real time, which would release other topics' delayed messages. */
  @Override
  public Instant instant() {
    long now = System.currentTimeMillis();
    return Instant.ofEpochMilli(fixedMillis > 0 ? Math.min(fixedMillis, now) : now);
  }
}
