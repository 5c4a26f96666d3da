package io.levee.cli.message;

import io.levee.activemq.schema.BrokerCollections;
import io.levee.leveldb.damage.DamagedMessages;
import io.levee.store.CollectionInfo;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The broker's scheduled jobs that send to one queue or topic, alone or in a composite name. No
 * index leads to them, so counting them reads all jobs.
 */
public final class DestinationJobs implements MessageSource {

  private static final long CHEAP_BYTES = 4 << 20;

  /** ActiveMQ's default naming rule. The store does not know the broker's own. */
  private static final Pattern CONSUMER_QUEUE =
      Pattern.compile("(?s)queue://Consumer\\.[^.]+\\.(VirtualTopic\\..+)");

  /** Counts the jobs of all destinations in one pass, when it is first asked. */
  static final class Census {
    private final MessageStore store;
    private final boolean indexes;
    private final Map<String, NavigableSet<Bookmark>> positions = new HashMap<>();
    private Map<String, Long> counts;
    private boolean damaged;

    /** If it {@code indexes} them too, many destinations need no further pass each. */
    Census(MessageStore store, boolean indexes) {
      this.store = store;
      this.indexes = indexes;
    }

    /** Empty if the store has no broker's scheduler. {@code destination} has its scheme. */
    Optional<DestinationJobs> jobsOf(String destination) {
      return collection().map(it -> new DestinationJobs(this, it, destination));
    }

    Set<String> destinations() {
      return counts().keySet();
    }

    private Optional<CollectionInfo> collection() {
      return store.collections().find(BrokerCollections.jobsOf(BrokerCollections.BROKER_SCHEDULER));
    }

    private Map<String, Long> counts() {
      if (counts == null) {
        Map<String, Long> found = new HashMap<>();
        collection().ifPresent(it -> count(new JobSource(store, it), found));
        counts = found;
      }
      return counts;
    }

    private void count(JobSource all, Map<String, Long> found) {
      for (List<FoundMessage> page = all.after(Bookmark.START);
          !page.isEmpty();
          page = all.after(page.getLast().position())) {
        for (FoundMessage job : page) {
          damaged |= job.isUnreadable();
          for (String target : Set.copyOf(targets(job))) {
            found.merge(target, 1L, Long::sum);
            if (indexes) {
              positions.computeIfAbsent(target, _ -> new TreeSet<>()).add(job.position());
            }
          }
        }
      }
    }
  }

  private final Census census;
  private final JobSource all;
  private final String destination;
  private boolean cheap;

  private DestinationJobs(Census census, CollectionInfo jobs, String destination) {
    this.census = census;
    this.all = new JobSource(census.store, jobs);
    this.destination = destination;
    this.cheap = jobs.bytes() <= CHEAP_BYTES;
  }

  /** The jobs of all destinations. */
  public MessageSource scheduler() {
    return all;
  }

  /** Whether a command may count them just to mention them. A damaged job rules that out. */
  public boolean isCheap() {
    try {
      if (cheap) {
        count();
      }
    } catch (RuntimeException e) {
      if (!DamagedMessages.isDamage(e)) {
        throw e;
      }
      cheap = false; // a command that asks for the jobs reports it
    }
    return cheap;
  }

  /** Points to the virtual topic that feeds this queue, if the scheduler has any jobs. */
  public Optional<String> virtualTopicHint() {
    Matcher queue = CONSUMER_QUEUE.matcher(destination);
    return queue.matches() && all.count() > 0
        ? Optional.of(
            PlainText.of(
                "This leaves out the jobs of topic://%s, which send to all its consumer queues. To list them, browse that topic with --delayed."
                    .formatted(queue.group(1))))
        : Optional.empty();
  }

  /** Whether one of these jobs also sends to another destination. */
  public boolean isShared(FoundMessage job) {
    return targets(job).stream().anyMatch(target -> !target.equals(destination));
  }

  private static List<String> targets(FoundMessage job) {
    return job.jms().stream()
        .flatMap(JmsMessage::destinations)
        .map(target -> target.getQualifiedName())
        .toList();
  }

  @Override
  public String name() {
    return "broker's schedule of " + destination;
  }

  @Override
  public long count() {
    return census.counts().getOrDefault(destination, 0L);
  }

  @Override
  public boolean hasGroups() {
    return true;
  }

  @Override
  public List<FoundMessage> after(Bookmark position) {
    // A damaged job may be for any destination.
    if ((count() > 0 && !census.indexes) || census.damaged) {
      return all.after(position, job -> job.isUnreadable() || targets(job).contains(destination));
    }
    for (Bookmark next :
        census.positions.getOrDefault(destination, new TreeSet<>()).tailSet(position, false)) {
      Optional<FoundMessage> job = all.at(next);
      if (job.isPresent()) {
        return List.of(job.get());
      }
    }
    return List.of();
  }

  /** The destination itself, if the broker has not created it yet. */
  MessageSource awaited() {
    return new MessageSource() {
      @Override
      public String name() {
        return destination;
      }

      @Override
      public long count() {
        return 0;
      }

      @Override
      public boolean hasGroups() {
        return destination.startsWith("queue://");
      }

      @Override
      public List<FoundMessage> after(Bookmark position) {
        return List.of();
      }

      @Override
      public Optional<DestinationJobs> jobs() {
        return Optional.of(DestinationJobs.this);
      }
    };
  }
}
