package io.levee.cli.transfer.load;

import io.levee.cli.message.JmsDecoder;
import io.levee.cli.message.JmsMessage;
import io.levee.cli.message.RawBody;
import io.levee.cli.transfer.format.Address;
import io.levee.cli.transfer.format.Fields;
import io.levee.cli.transfer.format.OptionFields;
import io.levee.cli.transfer.format.Totals.Unit;
import io.levee.cli.transfer.format.Value;
import io.levee.leveldb.topic.SkippedPositions;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Appended;
import io.levee.store.topic.Compaction;
import io.levee.store.topic.ProducerSequence;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicInfo;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.Topics;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.apache.activemq.command.ActiveMQDestination;

/** Restores log topics with their positions and append times, and their readers and groups. */
final class LogTopicLoader {

  /** A log topic that the input names. */
  private static final class Log {
    final Topic topic;
    final TopicOptions options;
    boolean filling;
    boolean hasMessages;
    long last;
    long compactedThrough;

    Log(Topic topic, TopicOptions options) {
      this.topic = topic;
      this.options = options;
    }
  }

  private final LoadContext context;
  private final Topics topics;
  private final ImportBatch batch;
  private final Map<String, Log> logs = new LinkedHashMap<>();
  private final Set<String> created = new HashSet<>();

  LogTopicLoader(LoadContext context) {
    this.context = context;
    this.topics = context.store().topics();
    this.batch = context.batch();
  }

  void declare(Fields in) throws IOException {
    TopicOptions options =
        in.optional("options")
            .map(value -> value.object(OptionFields::topic))
            .orElse(TopicOptions.KEEP_ALL);
    Log log = open(in, options);
    long lapsed = in.count("lapsed");
    long compactedThrough = in.count("compactedThrough");
    if (lapsed > 0 || compactedThrough > 0) {
      if (log.filling) {
        throw new IllegalArgumentException(
            "Put the \"log-topic\" record before the other records of its topic.");
      }
      log.compactedThrough = compactedThrough;
      fill(log);
      skipThrough(log, lapsed, false);
    }
  }

  /** A topic that exists keeps its options. */
  private Log open(Fields in, TopicOptions options) throws IOException {
    Address address = in.address(Address.Kind.LOG);
    Log log = logs.get(address.name());
    if (log == null) {
      if (topics.find(address.name()).isEmpty()) {
        batch.at(0);
        context.undo().beforeCreating(address);
        topics.create(address.name(), options);
        created.add(address.name());
      }
      Topic topic = topics.get(address.name());
      log = new Log(topic, topic.info().options());
      logs.put(address.name(), log);
      context.totals().add(Unit.DESTINATIONS);
    }
    return log;
  }

  /** Lifts the topic's limits until {@link #finish}, so that it drops and refuses nothing. */
  private Log fill(Log log) throws IOException {
    if (!log.filling) {
      TopicInfo info = log.topic.info();
      if (info.last() > 0
          || info.delayed().messages() > 0
          || !info.readers().isEmpty()
          || !info.groups().isEmpty()) {
        throw new IllegalArgumentException(
            "Log topic %s is in use, so its positions cannot be restored. Drop it in 'levee shell', or rename it in the input."
                .formatted(info.name()));
      }
      if (!created.contains(info.name())) {
        context.undo().beforeFilling(info);
      }
      // The shortest window still records the deduplication keys.
      TopicOptions open =
          TopicOptions.KEEP_ALL.deduplicatingMillis(Math.min(1, log.options.deduplicateMillis()));
      boolean compacted = log.options.compaction().isPresent() || log.compactedThrough > 0;
      topics.alter(info.name(), compacted ? open.compacting(Compaction.DEFAULT) : open);
      log.filling = true;
    }
    return log;
  }

  private Log fill(Fields in) throws IOException {
    return fill(open(in, TopicOptions.KEEP_ALL));
  }

  void message(Fields in) throws IOException {
    Log log = fill(in);
    long position =
        in.optional("position")
            .map(value -> value.integer(1, Long.MAX_VALUE / 2))
            .orElse(log.last + 1);
    boolean compacted = position - 1 <= log.compactedThrough;
    if (position <= log.last || (position > log.last + 1 && !compacted && log.hasMessages)) {
      throw new IllegalArgumentException(
          ("Position %d does not follow position %d. Remove only the oldest or the newest messages of a log topic,"
                  + " or delete every \"position\" to renumber it.")
              .formatted(position, log.last));
    }
    skipThrough(log, position - 1, compacted);
    batch.at(in.time("appendedAt"));
    TopicMessage message = read(in, log);
    Appended[] appended = new Appended[1];
    batch.add(
        message.size(),
        transaction -> appended[0] = transaction.append(log.topic.name(), message),
        outcome -> requirePosition(appended[0], log, position));
    log.last = position;
    log.hasMessages = true;
    context.totals().add(Unit.MESSAGES);
  }

  private static void requirePosition(Appended appended, Log log, long position) {
    if (appended.first() != position) {
      throw new IllegalStateException(
          "The message at position %d of log topic %s repeats an earlier deduplication key or producer sequence."
              .formatted(position, log.topic.name()));
    }
  }

  private void skipThrough(Log log, long position, boolean compacted) throws IOException {
    if (position > log.last) {
      batch.commit();
      if (compacted) {
        SkippedPositions.compacted(log.topic, position);
      } else {
        SkippedPositions.lapsed(log.topic, position);
      }
      log.last = position;
    }
  }

  /**
   * A message that is overdue is appended by the next commit, so these follow the log's messages.
   */
  void delayed(Fields in) throws IOException {
    Log log = fill(in);
    skipThrough(log, log.compactedThrough, true);
    long dueAtMillis = in.required("dueAt").dueTime();
    TopicMessage message = read(in, log);
    batch.add(
        message.size(),
        transaction -> transaction.appendAt(log.topic.name(), message, dueAtMillis));
    context.totals().add(Unit.MESSAGES);
  }

  private TopicMessage read(Fields in, Log log) throws IOException {
    Map<String, Bytes> headers = new HashMap<>();
    in.optional("headers")
        .ifPresent(all -> all.map().forEach((name, value) -> headers.put(name, value.bytes())));
    RawBody body;
    if (in.has("bodyType")) {
      JmsMessage jms =
          context
              .jms()
              .read(
                  in,
                  ActiveMQDestination.createDestination(
                      log.topic.name(), ActiveMQDestination.TOPIC_TYPE))
              .aligned();
      headers.put(JmsDecoder.LOG_HEADER, context.codec().header(jms));
      body = jms.content().orElse(RawBody.of(Bytes.EMPTY));
    } else {
      body = in.body();
    }
    return new TopicMessage(
        LoadContext.value(body),
        in.optional("key").map(Value::bytes),
        headers,
        in.optional("identity").map(Value::text),
        in.optional("deduplicationKey").map(Value::bytes),
        in.optional("eventAt").stream().mapToLong(Value::time).findFirst(),
        in.optional("producer")
            .map(producer ->
                new ProducerSequence(producer.text(), in.required("producerSequence").count())));
  }

  void reader(Fields in) throws IOException {
    seekReader(fill(in), in.required("name").text(), in.count("position"));
  }

  void group(Fields in) throws IOException {
    Log log = fill(in);
    String name = in.required("name").text();
    seekReader(log, name, in.count("position"));
    batch.commit();
    log.topic.createGroup(name, in.required("options").object(OptionFields::group));
  }

  /** A position beyond the end is that of a reader whose newest messages were filtered out. */
  private void seekReader(Log log, String name, long position) throws IOException {
    skipThrough(log, log.compactedThrough, true);
    batch.commit();
    Seek seek = Seek.after(Math.min(position, log.last));
    StoreTransaction transaction = context.store().begin();
    transaction.seek(log.topic.name(), name, seek);
    transaction.commit(CommitDurability.BUFFERED);
    context.totals().add(Unit.SUBSCRIPTIONS);
  }

  void finish() throws IOException {
    batch.commit();
    for (Log log : logs.values()) {
      if (log.filling) {
        skipThrough(log, log.compactedThrough, true);
        topics.alter(log.topic.name(), log.options);
      }
    }
  }
}
