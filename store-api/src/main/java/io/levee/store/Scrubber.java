package io.levee.store;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Verifies the checksums in the files of a running store and of its archive, in the background and
 * at a limited rate. It only reports damage: it never changes or stops the store. Damage in the
 * archive leads to a new base backup. Thread-safe.
 */
public interface Scrubber {

  /** Returns the progress and the known damage without reading from disk, also after the close. */
  ScrubStatus status();

  /**
   * Starts a pass over all files, even if scheduled passes are off. If a pass is running, the new
   * one follows it.
   *
   * @return completes with the status at the end of that pass and of the one over the archive, on a
   *     thread of the scrubber. An archive that cannot be read is only logged. It fails with a
   *     {@link StoreException} if the store closes or fails first.
   */
  CompletableFuture<ScrubStatus> startPass();

  /**
   * Calls {@code listener} on a thread of the scrubber, one call at a time, for each new finding,
   * and when a finding changes between live and dead data. For earlier findings, read {@link
   * #status} after this call. The listener may close the store. Its exceptions are logged.
   */
  void addListener(Consumer<ScrubFinding> listener);

  /** Removes a listener. Does nothing if it was not added. */
  void removeListener(Consumer<ScrubFinding> listener);
}
