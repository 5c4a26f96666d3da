package io.levee.cli.transfer.dump;

import io.levee.activemq.admin.OfflineJobs;
import io.levee.cli.console.Plural;
import io.levee.cli.message.JmsDecoder;
import io.levee.cli.message.JmsMessage;
import io.levee.cli.message.JobSource;
import io.levee.cli.message.LogSource;
import io.levee.cli.message.RawBody;
import io.levee.cli.transfer.format.Address;
import io.levee.cli.transfer.format.JmsCodec;
import io.levee.cli.transfer.format.JmsFields;
import io.levee.cli.transfer.format.JmsNames;
import io.levee.cli.transfer.format.JsonLinesWriter;
import io.levee.cli.transfer.format.JsonObject;
import io.levee.cli.transfer.format.OptionFields;
import io.levee.cli.transfer.format.RecordType;
import io.levee.cli.transfer.format.StorePlacement;
import io.levee.cli.transfer.format.Totals;
import io.levee.cli.transfer.format.Totals.Unit;
import io.levee.cli.transfer.scan.ExportSource;
import io.levee.store.Bytes;
import io.levee.store.CollectionInfo;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.Page;
import io.levee.store.ProgressListener;
import io.levee.store.topic.DelayedMessage;
import io.levee.store.topic.GroupInfo;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicInfo;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.TopicPage;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Writes the records of an export, in an order that an import can apply as it reads. */
public final class JsonExport {

  private static final int PAGE = 1_000;

  private final ExportSource source;
  private final ExportFilter filter;
  private final JsonLinesWriter out;
  private final Totals totals;
  private final ProgressListener progress;
  private final JmsCodec codec;
  private long expected;
  private long read;

  public JsonExport(
      ExportSource source,
      ExportFilter filter,
      JsonLinesWriter out,
      Totals totals,
      ProgressListener progress) {
    this.source = source;
    this.filter = filter;
    this.codec = source.newCodec();
    this.out = out;
    this.totals = totals;
    this.progress = progress;
  }

  /** Writes everything from the header to the end record. */
  public void run(StorePlacement layout) throws IOException {
    out.write(
        JsonObject.of(RecordType.HEADER)
            .put("format", RecordType.FORMAT)
            .put("version", RecordType.VERSION)
            .put("exportedAt", source.exportedAt().toString())
            .put("layout", layout)
            .flag("partial", filter.isPartial()));
    // Items are no messages, so no filter chooses them.
    List<CollectionInfo> collections = filter.isPartial() ? List.of() : source.collections();
    expected =
        source.destinations().stream()
                .mapToLong(info -> info.messageCount() + info.delayedCount())
                .sum()
            + source.logTopics().stream().mapToLong(TopicInfo::count).sum()
            + collections.stream().mapToLong(CollectionInfo::count).sum();

    new DestinationExport(source, filter, out, totals, this::step).run();
    JmsDecoder decoder = JmsDecoder.strict();
    source.forEachJob(
        job ->
            filter.takes(JobSource.SCHEME + job.scheduler(), () -> JobSource.found(job, decoder)),
        this::job);
    logTopics();
    for (CollectionInfo collection : collections) {
      collection(collection.name());
    }
    out.write(JsonObject.of(RecordType.END).put("records", out.records() - 1));
    out.flush();
  }

  private void step() {
    progress.progress("Exporting", ++read, expected);
  }

  private void job(String scheduler, OfflineJobs.Job job, Optional<JmsMessage> message)
      throws IOException {
    String destination =
        message.map(jms -> JmsNames.of(jms.headers().getDestination())).orElse(null);
    JsonObject record =
        JsonObject.of(RecordType.JOB)
            .put("destination", destination)
            .put("scheduler", scheduler)
            .put("jobId", job.id())
            .put("dueAt", job.dueAtMillis())
            .put("cron", job.cron().isEmpty() ? null : job.cron())
            .put("scheduledAt", job.startMillis())
            .number("delay", job.delayMillis())
            .number("period", job.periodMillis())
            .number("repeat", job.repeat())
            .number("fired", job.fired());
    int version = JmsDecoder.scheduledVersion(job.payload());
    if (message.isPresent() && version != JmsCodec.DEFAULT_JOB_VERSION) {
      record.number("openWireVersion", version);
    }
    out.write(
        message.isPresent()
            ? JmsFields.write(record, message.get(), destination)
            : record.flag("opaque", true).body(RawBody.of(job.payload())));
    totals.add(Unit.JOBS);
  }

  private void collection(String name) throws IOException {
    Address address = new Address(Address.Kind.COLLECTION, name);
    out.write(JsonObject.of(RecordType.COLLECTION, address));
    ItemRequest request = ItemRequest.first(PAGE);
    Page<Item> page;
    do {
      page = source.store().collections().browse(name, request);
      for (Item item : page.items()) {
        out.write(
            JsonObject.of(RecordType.ITEM, address)
                .put("key", item.key())
                .body(RawBody.of(item.value())));
        request = request.after(item.key());
        totals.add(Unit.ITEMS);
        step();
      }
    } while (page.more());
  }

  /** Exports log topics with their delayed messages, named readers and consumer groups. */
  private void logTopics() throws IOException {
    List<TopicInfo> topics = source.logTopics();
    for (TopicInfo info : topics) {
      topic(info);
    }
    // Groups come last, because each needs its dead-letter topic, selected or not.
    Set<String> declared =
        topics.stream().map(TopicInfo::name).collect(Collectors.toCollection(HashSet::new));
    for (TopicInfo info : topics) {
      for (GroupInfo group : info.groups()) {
        Optional<String> letters = group.options().deadLetterTopic();
        if (letters.isPresent() && declared.add(letters.get())) {
          TopicOptions options =
              source
                  .store()
                  .topics()
                  .find(letters.get())
                  .map(TopicInfo::options)
                  .orElse(TopicOptions.KEEP_ALL);
          out.write(
              record(RecordType.LOG_TOPIC, letters.get()).put("options", OptionFields.of(options)));
        }
        group(info, group);
      }
    }
  }

  private static JsonObject record(RecordType type, String topic) {
    return JsonObject.of(type, new Address(Address.Kind.LOG, topic));
  }

  private void topic(TopicInfo info) throws IOException {
    Topic topic = source.store().topics().get(info.name());
    LogSource view = new LogSource(source.store(), info.name());
    // A filter leaves gaps as compaction does, so the positions stay, but no producer's sequence.
    Optional<LogSurvey> survey =
        filter.isPartial() ? Optional.empty() : Optional.of(new LogSurvey(topic));
    out.write(
        record(RecordType.LOG_TOPIC, info.name())
            .put("options", OptionFields.of(info.options()))
            .number("lapsed", topic.read(Seek.after(0), 1).lapsed())
            .number("compactedThrough", survey.map(LogSurvey::lastGap).orElse(info.last())));
    totals.add(Unit.DESTINATIONS);
    TopicPage page = topic.read(Seek.beginning(), PAGE);
    for (; !page.messages().isEmpty() && filter.hasRoom(); page = topic.read(page.next(), PAGE)) {
      for (StoredTopicMessage stored : page.messages()) {
        step();
        if (!filter.takes(view.name(), () -> view.found(stored))) {
          continue;
        }
        JsonObject record =
            record(RecordType.LOG_MESSAGE, info.name())
                .put("position", stored.position())
                .put("appendedAt", stored.appendedAtMillis());
        survey
            .flatMap(whole -> whole.sequenceToKeep(stored))
            .ifPresent(sequence ->
                record
                    .put("producer", sequence.producer())
                    .put("producerSequence", sequence.sequence()));
        message(record, info.name(), stored.message());
      }
    }
    delayed(topic, view);
    for (TopicInfo.ReaderInfo reader : info.readers()) {
      out.write(
          record(RecordType.READER, info.name())
              .put("name", reader.name())
              .put("position", reader.position()));
      totals.add(Unit.SUBSCRIPTIONS);
    }
  }

  private void delayed(Topic topic, LogSource view) throws IOException {
    Page<DelayedMessage> page = topic.delayed(PAGE);
    while (!page.items().isEmpty() && filter.hasRoom()) {
      for (DelayedMessage delayed : page.items()) {
        step();
        if (!filter.takes(view.name(), () -> view.found(delayed))) {
          continue;
        }
        message(
            record(RecordType.DELAYED_MESSAGE, topic.name())
                .put("dueAt", delayed.append().dueAtMillis()),
            topic.name(),
            delayed.message());
      }
      page = topic.delayedAfter(page.items().getLast().append(), PAGE);
    }
  }

  private void message(JsonObject record, String topic, TopicMessage message) throws IOException {
    RawBody value = RawBody.of(message.value());
    Map<String, Bytes> headers = new TreeMap<>(message.headers());
    Bytes header = headers.get(JmsDecoder.LOG_HEADER);
    Optional<JmsMessage> jms = header == null ? Optional.empty() : codec.decode(header, value);
    if (jms.isPresent()) {
      headers.remove(JmsDecoder.LOG_HEADER);
    }
    message.eventAtMillis().ifPresent(millis -> record.put("eventAt", millis));
    record
        .put("key", message.key().orElse(null))
        .put("identity", message.identity().orElse(null))
        .put("deduplicationKey", message.deduplicationKey().orElse(null))
        .put("headers", headers.isEmpty() ? null : headers);
    out.write(jms.isPresent() ? JmsFields.write(record, jms.get(), topic) : record.body(value));
    totals.add(Unit.MESSAGES);
  }

  private void group(TopicInfo topic, GroupInfo group) throws IOException {
    out.write(
        record(RecordType.GROUP, topic.name())
            .put("name", group.name())
            .put("position", group.committed())
            .put("options", OptionFields.of(group.options())));
    totals.add(Unit.SUBSCRIPTIONS);
    if (group.inFlight() > 0) {
      totals.warn(
          "Group %s of log topic %s has %s in flight. After an import it receives positions %d to %d again."
              .formatted(
                  group.name(),
                  topic.name(),
                  Plural.of(group.inFlight(), "message"),
                  group.committed() + 1,
                  group.position()));
    }
  }
}
