package io.levee.activemq;

import io.levee.store.ScrubFinding;
import io.levee.store.ScrubStatus;
import io.levee.store.Scrubber;
import java.time.Instant;
import java.util.Optional;

/** Implements {@link ScrubAttributes} for both MBeans. */
interface ScrubView extends ScrubAttributes {

  /** Empty while no store is open. */
  Optional<Scrubber> scrubber();

  /** Also of a store that has failed. */
  ScrubStatus scrubStatus();

  @Override
  default boolean isScrubRunning() {
    return scrubStatus().running();
  }

  @Override
  default int getScrubProgressPercent() {
    return (int) (100 * scrubStatus().progress());
  }

  @Override
  default long getScrubPassCount() {
    return scrubStatus().passes();
  }

  @Override
  default long getScrubbedBytes() {
    return scrubStatus().bytesRead();
  }

  @Override
  default String getLastScrubEnd() {
    return scrubStatus().lastPassEnd().map(Instant::toString).orElse("");
  }

  @Override
  default int getLiveDamageCount() {
    return scrubStatus().liveDamageCount();
  }

  @Override
  default int getDeadDamageCount() {
    return scrubStatus().deadDamageCount();
  }

  @Override
  default int getArchiveDamageCount() {
    return scrubStatus().archiveDamageCount();
  }

  @Override
  default String[] getScrubFindings() {
    return scrubStatus().findings().stream().map(ScrubFinding::message).toArray(String[]::new);
  }

  /** The result shows in the attributes and the log, so the future is not needed. */
  @Override
  @SuppressWarnings("FutureReturnValueIgnored")
  default void startScrub() {
    scrubber().orElseThrow(() -> new IllegalStateException("The store is not open.")).startPass();
  }
}
