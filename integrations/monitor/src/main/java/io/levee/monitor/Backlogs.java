package io.levee.monitor;

import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoredMessage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The backlog of a store.
 *
 * @param largest the destinations with the most messages
 * @param destinations how many there are in all
 * @param messages how many messages there are in all
 * @param takenMillis the wall-clock time of the sample
 */
record Backlogs(List<Backlog> largest, int destinations, long messages, long takenMillis) {

  /**
   * {@code oldestMillis} is {@link Long#MAX_VALUE} without a message, and empty if it is damaged.
   */
  record Backlog(DestinationInfo info, OptionalLong oldestMillis) {}

  static final Backlogs NONE = new Backlogs(List.of(), 0, 0, 0);

  private static final Comparator<DestinationInfo> LARGEST_FIRST =
      Comparator.comparingLong(DestinationInfo::messageCount)
          .reversed()
          .thenComparingInt(DestinationInfo::id);

  /** Reads the first messages of only those destinations that have changed since this sample. */
  Backlogs next(MessageStore store, int limit) {
    Map<DestinationInfo, Backlog> known = new HashMap<>();
    largest.forEach(backlog -> known.put(backlog.info(), backlog));
    long now = System.currentTimeMillis();
    List<DestinationInfo> all = store.destinations();
    List<Backlog> chosen =
        all.stream()
            .sorted(LARGEST_FIRST)
            .limit(limit)
            .map(info -> known.computeIfAbsent(info, any -> new Backlog(info, oldest(store, info))))
            .toList();
    long total = all.stream().mapToLong(DestinationInfo::messageCount).sum();
    return new Backlogs(chosen, all.size(), total, now);
  }

  private static OptionalLong oldest(MessageStore store, DestinationInfo info) {
    long oldest = Long.MAX_VALUE;
    try {
      for (int lane = 0; info.messageCount() > 0 && lane < info.options().lanes(); lane++) {
        PageRequest head = PageRequest.first(1).inLane(lane);
        for (StoredMessage first : store.browse(info.destination(), head).items()) {
          oldest = Math.min(oldest, first.storedAtMillis());
        }
      }
    } catch (StoreException e) {
      if (e.code() == Code.CORRUPT) {
        return OptionalLong.empty(); // the scrubber and the broker's own reads report it
      }
      if (e.code() != Code.UNKNOWN_DESTINATION) { // it was removed meanwhile
        throw e;
      }
    }
    return OptionalLong.of(oldest);
  }
}
