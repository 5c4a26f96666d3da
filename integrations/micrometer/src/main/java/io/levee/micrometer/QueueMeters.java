package io.levee.micrometer;

import io.levee.store.DeadLetter;
import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.PlainText;
import io.levee.store.StoreException;
import io.levee.store.StoredMessage;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Publishes the depth, delayed jobs, oldest job and dead letters of each queue of an embedded
 * store, as gauges named {@code levee.queue.…} with the tag {@code queue}.
 *
 * <p>Once a second, a daemon thread adds and removes the gauges of queues that have come or gone,
 * and counts new dead letters. {@link #close} ends it. Reading a gauge costs the same for any
 * backlog. It is {@code NaN} while the store cannot be read.
 */
public final class QueueMeters implements MeterBinder, AutoCloseable {

  private final MessageStore store;
  private final Tags tags;
  private final DeadLetterCounts deadLetters = new DeadLetterCounts();
  private final Map<MeterRegistry, Map<Destination, Binding<?>>> bound = new HashMap<>();
  private final CountDownLatch closed = new CountDownLatch(1);

  /** Creates the meters of {@code store}, without additional tags. */
  public QueueMeters(MessageStore store) {
    this(store, Tags.empty());
  }

  /** Creates the meters of {@code store}, with tags that distinguish it from other stores. */
  public QueueMeters(MessageStore store, Iterable<Tag> tags) {
    this.store = store;
    this.tags = Tags.of(tags);
  }

  @Override
  public synchronized void bindTo(MeterRegistry registry) {
    if (bound.isEmpty()) {
      Thread.ofPlatform().daemon().name("levee-queue-meters").start(this::refreshUntilClosed);
    }
    bound.putIfAbsent(registry, new HashMap<>());
    refresh();
  }

  private void refreshUntilClosed() {
    try {
      while (!closed.await(1, TimeUnit.SECONDS)) {
        refresh();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  synchronized void refresh() {
    try {
      refresh(store.destinations());
    } catch (StoreException e) {
      // The store is closed or has failed, which it reports itself.
    }
  }

  private void refresh(List<DestinationInfo> all) {
    deadLetters.update(store, all);
    Set<Destination> queues =
        all.stream()
            .map(DestinationInfo::destination)
            .filter(destination -> destination.kind() == Destination.Kind.QUEUE)
            .collect(Collectors.toSet());
    bound.forEach((registry, bindings) -> {
      for (Destination queue : List.copyOf(bindings.keySet())) {
        if (!queues.contains(queue)) {
          bindings.remove(queue).unbind();
        }
      }
      queues.forEach(queue -> bindings.computeIfAbsent(queue, any -> bind(registry, queue)));
    });
  }

  private Binding<?> bind(MeterRegistry registry, Destination queue) {
    Binding<MessageStore> levee =
        new Binding<>(
            registry, () -> Optional.of(store), tags.and("queue", PlainText.of(queue.name())));
    levee
        .about("Jobs that wait, run, or wait for a retry")
        .gauge("queue.depth", reading(queue, DestinationInfo::messageCount));
    levee
        .about("Delayed jobs that have not joined the queue")
        .gauge("queue.delayed", reading(queue, DestinationInfo::delayedCount));
    levee
        .about("Dead letters that came from the queue, in all channels")
        .gauge("queue.dead.letters", reading(queue, info -> deadLetters.from(queue)));
    levee
        .about("Time since the oldest job became due; 0 without one")
        .nanos("queue.oldest.age", reading(queue, this::oldestAgeNanos));
    return levee;
  }

  private static ToDoubleFunction<MessageStore> reading(
      Destination queue, ToDoubleFunction<DestinationInfo> value) {
    return store -> {
      try {
        return store.find(queue).map(value::applyAsDouble).orElse(Double.NaN);
      } catch (StoreException e) {
        return Double.NaN;
      }
    };
  }

  private double oldestAgeNanos(DestinationInfo info) {
    long now = System.currentTimeMillis();
    long oldest = now;
    for (int lane = 0; info.messageCount() > 0 && lane < info.options().lanes(); lane++) {
      PageRequest head = PageRequest.first(1).inLane(lane);
      for (StoredMessage first : store.browse(info.destination(), head).items()) {
        oldest = Math.min(oldest, first.storedAtMillis());
      }
    }
    if (info.delayedCount() > 0) { // a due job may stay there while the queue has no consumer
      for (DelayedJob first : store.delays().jobs(info.destination(), 1).items()) {
        oldest = Math.min(oldest, Math.max(first.key().dueAtMillis(), first.storedAtMillis()));
      }
    }
    return (double) TimeUnit.MILLISECONDS.toNanos(now - oldest);
  }

  /** Ends the thread and removes the gauges. */
  @Override
  public synchronized void close() {
    closed.countDown();
    bound.values().forEach(bindings -> bindings.values().forEach(Binding::unbind));
    bound.clear();
  }

  /**
   * Counts dead letters by their origin, which the store does not. It reads each letter once, and a
   * channel again only after letters have left it. An unchanged channel costs no read.
   */
  private static final class DeadLetterCounts {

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
          Page<DeadLetter> page =
              store.deadLetters().list(info.destination().name(), position, PAGE);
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
}
