package io.levee.leveldb.engine.session;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Stops an inspection that fills the disk of a running store, while that still has 1.5 times the
 * store's reserve free. A broker blocks its producers at up to 1.125 times the reserve.
 *
 * @param directory the store
 * @param usableBytes the free space on its disk
 * @param reserveBytes the free space below which it refuses sends
 * @param harmlessBytes the free space that shows that the inspection writes to another disk
 */
record ReserveGuard(
    Path directory, LongSupplier usableBytes, long reserveBytes, long harmlessBytes) {

  /** Covers what is written between two checks. */
  static final long MARGIN_BYTES = 32 << 20;

  /**
   * For an inspection that begins now.
   *
   * @param holdsCopy whether the store's disk holds the temporary copy
   * @param mayHoldOutput whether the output may go there, perhaps through a pipe. A disk that is
   *     low already is then watched for a further loss.
   */
  static ReserveGuard of(
      Path directory,
      LongSupplier usableBytes,
      long reserveBytes,
      boolean holdsCopy,
      boolean mayHoldOutput) {
    long harmless = mayHoldOutput ? usableBytes.getAsLong() - MARGIN_BYTES : 0;
    return new ReserveGuard(
        directory, usableBytes, reserveBytes, holdsCopy ? Long.MAX_VALUE : harmless);
  }

  void requireRoom() {
    long usable = usableBytes.getAsLong();
    if (usable < harmlessBytes && usable - MARGIN_BYTES - reserveBytes / 2 < reserveBytes) {
      throw new EngineException(
          Code.DISK_FULL,
          ("The inspection was stopped, because only %d bytes are free on the disk of %s and the"
                  + " running store reserves %d. To write there, it needs 1.5 times that plus 32 MiB."
                  + " Free some space, or keep the output and the temporary copy on another disk.")
              .formatted(usable, directory, reserveBytes));
    }
  }
}
