package io.levee.cli.transfer.kahadb;

import io.levee.activemq.admin.MessageScan;
import io.levee.activemq.schema.PriorityBand;
import io.levee.cli.console.Plural;
import io.levee.cli.message.JmsMessage;
import io.levee.cli.message.RawBody;
import io.levee.cli.transfer.format.JmsCodec;
import io.levee.cli.transfer.format.Totals;
import io.levee.cli.transfer.format.Totals.Unit;
import io.levee.cli.transfer.scan.ExportSource;
import io.levee.cli.transfer.scan.SubscriptionScan;
import io.levee.leveldb.damage.DamagedRecords;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.store.DestinationInfo;
import io.levee.store.ProgressListener;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.filter.DestinationFilter;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.TopicMessageStore;

/**
 * Copies a broker's queues, durable subscriptions and scheduled jobs into a new KahaDB directory.
 */
public final class KahaDbExport {

  /** The subdirectory for the broker's {@code schedulerDirectory}. */
  public static final String SCHEDULER = "scheduler";

  /** KahaDB holds about this many copies of a message while it writes it. */
  private static final int HEAP_COPIES = 8;

  private final ExportSource source;
  private final JmsCodec codec;
  private final List<DestinationFilter> prioritizedTopics;
  private final Totals totals;
  private final ProgressListener progress;
  private final ProducerId exporter =
      new ProducerId("ID:levee-export-" + UUID.randomUUID() + ":1:1");
  private final long expected;
  private final boolean allowIncomplete;

  /** What would be left out without permission. */
  private final List<String> refused = new ArrayList<>();

  private final List<String> risks = new ArrayList<>();

  /**
   * {@code prioritizedTopics} are names or wildcards; queues record their priorities themselves.
   */
  public KahaDbExport(
      ExportSource source,
      List<String> prioritizedTopics,
      boolean allowIncomplete,
      Totals totals,
      ProgressListener progress) {
    this.source = source;
    this.codec = source.newCodec();
    this.prioritizedTopics =
        prioritizedTopics.stream()
            .map(
                name -> ActiveMQDestination.createDestination(name, ActiveMQDestination.TOPIC_TYPE))
            .map(DestinationFilter::parseFilter)
            .toList();
    this.allowIncomplete = allowIncomplete;
    this.totals = totals;
    this.progress = progress;
    this.expected = source.destinations().stream().mapToLong(DestinationInfo::messageCount).sum();
  }

  /**
   * Writes into the empty {@code directory}. The caller syncs it. Returns the warnings about
   * subscriptions whose messages KahaDB may lose or repeat.
   */
  public List<String> run(Path directory) throws Exception {
    survey();
    requireComplete();
    try (KahaDbWriter kahaDb = new KahaDbWriter(directory)) {
      for (DestinationInfo info : source.destinations()) {
        if (JmsCodec.isBrokers(info)) {
          copy(info, kahaDb.adapter());
          requireComplete();
        }
      }
      source.forEachJob((scheduler, job, message) -> {
        kahaDb.schedule(scheduler, job);
        totals.add(Unit.JOBS);
        progress.progress("Scheduled jobs", totals.of(Unit.JOBS), 0);
      });
      kahaDb.awaitWrites();
    } catch (IOException e) {
      throw KahaDbWriter.explain(e, directory);
    }
    Files.writeString(directory.resolve(BrokerLayout.EXPORTED_FROM_FILE), source.storeId() + "\n");
    risks.forEach(totals::warn);
    return risks;
  }

  /** Finds what KahaDB cannot hold, as far as that needs no scan of the messages. */
  private void survey() throws IOException {
    for (DestinationInfo info : source.destinations()) {
      if (info.destination().equals(DamagedRecords.CHANNEL)) {
        source.forEachLetter(
            info.destination(),
            letter -> {
              source.leaveOut(letter.message().position());
              return true;
            });
      } else if (!JmsCodec.isBrokers(info)) {
        leftOut(
            info.destination() + ", which a broker did not create",
            info.messageCount() + info.delayedCount(),
            "message");
      } else if (source.hasDelays(info)) {
        throw delaysUnsupported(info);
      }
      if (source.store().retained(info.destination()).isPresent()) {
        leftOut("the retained value of " + info.destination(), 1, "message");
      }
    }
    source
        .logTopics()
        .forEach(log ->
            leftOut("log topic " + log.name(), log.count() + log.delayed().messages(), "message"));
    source
        .collections()
        .forEach(
            collection -> leftOut("collection " + collection.name(), collection.count(), "item"));
  }

  private IOException delaysUnsupported(DestinationInfo info) {
    return new IOException(
        ("%s has %s and %s, which KahaDB cannot hold. Make them available with 'levee run-now',"
                + " leave the queue out with --destination, or export to a file.")
            .formatted(
                info.destination(),
                Plural.of(info.delayedCount(), "delayed job"),
                Plural.of(
                    source.store().delays().retryCount(info.destination()),
                    "waiting retry",
                    "waiting retries")));
  }

  private void leftOut(String what, long count, String unit) {
    if (count > 0 && !allowIncomplete) {
      refused.add(what + " (" + Plural.of(count, unit) + ")");
    }
    totals.warn(
        "KahaDB cannot hold %s: left out %s. An export to a file includes it."
            .formatted(what, Plural.of(count, unit)));
  }

  private void requireComplete() throws IOException {
    if (!refused.isEmpty()) {
      throw new IOException(
          ("KahaDB cannot hold %s. Save that with an export to a file, then add --allow-incomplete"
                  + " to leave it out.")
              .formatted(String.join("; ", refused)));
    }
  }

  private void copy(DestinationInfo info, PersistenceAdapter adapter) throws Exception {
    ActiveMQDestination name = JmsCodec.toJms(info.destination());
    MessageStore to =
        name instanceof ActiveMQQueue queue
            ? adapter.createQueueMessageStore(queue)
            : adapter.createTopicMessageStore((ActiveMQTopic) name);
    to.start(); // also records a destination that stays empty
    Optional<SubscriptionCopy> subscriptions =
        name.isTopic()
            ? Optional.of(
                new SubscriptionCopy(
                    SubscriptionScan.of(source.store(), info),
                    (TopicMessageStore) to,
                    totals,
                    risks::add))
            : Optional.empty();
    boolean prioritizedTopic = prioritizedTopics.stream().anyMatch(filter -> filter.matches(name));
    long foreign = 0;
    long left = info.messageCount();
    for (MessageScan scan = new MessageScan(source.store(), info); scan.hasNext(); left--) {
      StoredMessage stored = scan.next();
      if (subscriptions.isPresent()
          && !subscriptions.get().before(stored.position().sequence(), left)) {
        continue;
      }
      Optional<JmsMessage> message =
          codec.decode(stored.header(), RawBody.of(source.store(), stored));
      if (message.isEmpty()) {
        foreign++;
        continue;
      }
      requireHeap(info, stored);
      to.setPrioritizedMessages(
          name.isQueue()
              ? stored.position().lane() != PriorityBand.DEFAULT.lane()
              : prioritizedTopic);
      ActiveMQMessage whole = message.get().join();
      add(to, whole);
      if (subscriptions.isPresent()) {
        subscriptions.get().after(whole);
      }
    }
    if (subscriptions.isPresent()) {
      subscriptions.get().finish();
    }
    if (foreign > 0) {
      leftOut("what an application stored in " + info.destination(), foreign, "message");
    }
    totals.add(Unit.DESTINATIONS);
  }

  private static void requireHeap(DestinationInfo info, StoredMessage message) throws IOException {
    long needed = HEAP_COPIES * message.countedBytes();
    if (needed > Runtime.getRuntime().maxMemory()) {
      throw new IOException(
          "%s has a message of %d bytes, which KahaDB writes as a whole. Run again with LEVEE_JAVA_OPTS=-Xmx%dm."
              .formatted(info.destination(), message.countedBytes(), (needed >> 20) + 256));
    }
  }

  private void add(MessageStore to, ActiveMQMessage message) throws IOException {
    message.setResponseRequired(false);
    to.addMessage(null, message);
    MessageId id = message.getMessageId();
    if (Long.valueOf(-1).equals(id.getFutureOrSequenceLong())) {
      // KahaDB dropped it as a duplicate. Another internal id keeps its JMSMessageID.
      MessageId fresh = new MessageId(exporter, totals.of(Unit.MESSAGES) + 1);
      fresh.setTextView(id.toString());
      fresh.setBrokerSequenceId(id.getBrokerSequenceId());
      message.setMessageId(fresh);
      to.addMessage(null, message);
    }
    totals.add(Unit.MESSAGES);
    progress.progress("Writing KahaDB", totals.of(Unit.MESSAGES), expected);
  }
}
