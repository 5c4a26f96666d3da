package io.levee.activemq.migration;

import java.io.IOException;
import java.util.Optional;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PersistenceAdapter;

/**
 * The store in {@code copyFrom}, as a broker sees it that has no current Levee store.
 *
 * @param usable whether a broker could run on it: it has data, and is not retired
 * @param retired its name, if a migration has retired it
 * @param replacesStore whether the broker has gone back to it, so that the Levee store is outdated
 * @param fault why it must not be copied, with the way out
 */
public record SourceState(
    boolean usable, Optional<String> retired, boolean replacesStore, Optional<String> fault) {

  /** For a start that does not need {@code copyFrom}. */
  public static final SourceState NONE =
      new SourceState(false, Optional.empty(), false, Optional.empty());

  /** Reads {@code former} without locking or changing it. {@code broker} may be null. */
  public static SourceState read(
      PersistenceAdapter former,
      BrokerService broker,
      UnreadJournals unread,
      boolean replacesStore) {
    if (StoreCopy.whyUnsupported(former).isPresent()) {
      return NONE; // a fault of the settings
    }
    try (FormerSource source = StoreCopy.sourceOf(former, broker)) {
      boolean exists = source.exists();
      boolean blocked = source.isRetired();
      if (blocked && (!exists || source.target().isPresent())) {
        return new SourceState(
            false, Optional.of(source.toString()), replacesStore, Optional.empty());
      }
      if (exists && StoreCopy.isKahaDb(former)) {
        source.requirePlausible(); // for a database that takes a scan, which waits for the lock
      }
      Optional<String> fault =
          exists
              ? StoreCopy.whyAlreadyCopied(source, false).or(() -> unread.around(source, true))
              : StoreCopy.whyMistyped(source, unread);
      return new SourceState(exists && !blocked, Optional.empty(), replacesStore, fault);
    } catch (IOException e) {
      return new SourceState(false, Optional.empty(), replacesStore, Optional.of(e.getMessage()));
    }
  }
}
