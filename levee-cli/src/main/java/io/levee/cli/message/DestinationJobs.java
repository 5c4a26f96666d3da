package io.levee.cli.message;

import io.levee.activemq.schema.BrokerCollections;
import io.levee.leveldb.damage.DamagedMessages;
import io.levee.store.CollectionInfo;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import java.util.List;
import java.util.Optional;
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

  private final JobSource all;
  private final String destination;
  private boolean cheap;
  private long count = -1;
  private boolean none;

  private DestinationJobs(MessageStore store, CollectionInfo jobs, String destination) {
    this.all = new JobSource(store, jobs);
    this.destination = destination;
    this.cheap = jobs.bytes() <= CHEAP_BYTES;
  }

  /** Empty if the store has no broker's scheduler. {@code destination} has its scheme. */
  static Optional<DestinationJobs> of(MessageStore store, String destination) {
    String name = BrokerCollections.jobsOf(BrokerCollections.BROKER_SCHEDULER);
    return store.collections().list().stream()
        .filter(collection -> collection.name().equals(name))
        .findAny()
        .map(jobs -> new DestinationJobs(store, jobs, destination));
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
    if (count < 0) {
      long found = 0;
      boolean any = false;
      for (List<FoundMessage> page = after(Bookmark.START);
          !page.isEmpty();
          page = after(page.getLast().position())) {
        found += page.stream().filter(job -> !job.isUnreadable()).count();
        any = true;
      }
      none = !any;
      count = found;
    }
    return count;
  }

  @Override
  public boolean hasGroups() {
    return true;
  }

  @Override
  public List<FoundMessage> after(Bookmark position) {
    // A damaged job may be for any destination.
    return none
        ? List.of()
        : all.after(position, job -> job.isUnreadable() || targets(job).contains(destination));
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
