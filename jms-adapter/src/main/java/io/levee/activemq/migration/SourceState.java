package io.levee.activemq.migration;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PersistenceAdapter;

/**
 * The store in {@code copyFrom}, as a broker sees it that has no current Levee store.
 *
 * @param usable whether it has data that no migration has retired
 * @param retired its name, if a migration has retired it
 * @param replacesStore whether the broker has gone back to it, so that the Levee store is outdated
 * @param faults why it must not be copied, each with the way out
 */
public record SourceState(
    boolean usable, Optional<String> retired, boolean replacesStore, List<String> faults) {

  /** For a start that does not need {@code copyFrom}. */
  public static final SourceState NONE = new SourceState(false, Optional.empty(), false, List.of());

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
        return new SourceState(false, Optional.of(source.toString()), replacesStore, List.of());
      }
      if (exists && StoreCopy.isKahaDb(former)) {
        source.requirePlausible(); // for a database that takes a scan, which waits for the lock
      }
      Optional<String> fault =
          exists
              ? StoreCopy.whyAlreadyCopied(source, false).or(() -> unread.around(source, true))
              : StoreCopy.whyMistyped(source, unread);
      List<String> faults = new ArrayList<>(fault.stream().toList());
      UnreadJournals.scheduler(broker)
          .map(FormerDirectory::path)
          .filter(jobs -> exists && JournalBlocker.isBlocked(jobs))
          .ifPresent(jobs ->
              faults.add(
                  ("The scheduler directory %s is retired, so its scheduled messages cannot be"
                          + " copied. Set schedulerDirectory to the current one, or run 'levee"
                          + " unretire' on it. See \"After a rehearsal\" in levee/docs/rollback.md.")
                      .formatted(jobs)));
      return new SourceState(exists, Optional.empty(), replacesStore, faults);
    } catch (IOException e) {
      return new SourceState(false, Optional.empty(), replacesStore, List.of(e.getMessage()));
    }
  }
}
