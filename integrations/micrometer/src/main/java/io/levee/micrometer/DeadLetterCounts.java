package io.levee.micrometer;

import io.levee.store.DeadLetter;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.StoreException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts dead letters by their origin, which the store does not. It reads each letter once, and a
 * channel again only after letters have left it. An unchanged channel costs no read.
 */
final class DeadLetterCounts {

  /** Bounds the work of one update; a longer channel takes several. */
  private static final int PAGE = 10_000;

  private volatile Map<Integer, Channel> channels = Map.of();

  /** Returns {@code NaN} until every channel has been counted. */
  double from(Destination origin) {
    double sum = 0;
    for (Channel channel : channels.values()) {
      Map<Destination, Long> counts = channel.published;
      sum += counts == null ? Double.NaN : (double) counts.getOrDefault(origin, 0L);
    }
    return sum;
  }

  /** Must not be called concurrently. */
  void update(MessageStore store, List<DestinationInfo> destinations) {
    Map<Integer, Channel> next = new HashMap<>();
    for (DestinationInfo info : destinations) {
      if (info.destination().kind() == Destination.Kind.DEAD_LETTER_CHANNEL) {
        Channel channel = channels.getOrDefault(info.id(), new Channel());
        try {
          channel.update(store, info);
        } catch (StoreException e) {
          channel.published = null; // damage, which the scrubber reports, or it was just removed
        }
        next.put(info.id(), channel);
      }
    }
    channels = next;
  }

  private static final class Channel {
    private final Map<Destination, Long> counts = new HashMap<>();
    private long position;
    private volatile Map<Destination, Long> published;

    void update(MessageStore store, DestinationInfo info) {
      if (!readOn(store, info)) {
        return;
      }
      long counted = counts.values().stream().mapToLong(Long::longValue).sum();
      if (counted != info.messageCount() - info.heldCount()) {
        counts.clear();
        position = 0;
        if (!readOn(store, info)) {
          return;
        }
      }
      published = Map.copyOf(counts);
    }

    /** Returns whether it has reached the end of the channel as {@code info} knows it. */
    private boolean readOn(MessageStore store, DestinationInfo info) {
      if (position < info.lastSequence()) {
        Page<DeadLetter> page = store.deadLetters().list(info.destination().name(), position, PAGE);
        for (DeadLetter letter : page.items()) {
          position = Math.min(letter.message().position().sequence(), info.lastSequence());
          if (position == letter.message().position().sequence()) {
            counts.merge(letter.origin(), 1L, Long::sum);
          }
        }
        position = page.more() ? position : info.lastSequence();
      }
      return position >= info.lastSequence();
    }
  }
}
