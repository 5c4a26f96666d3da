package io.levee.cli.message;

import io.levee.leveldb.edit.Subject;
import io.levee.store.Bytes;
import io.levee.store.MessageStore;
import io.levee.store.topic.DelayedAppend;
import io.levee.store.topic.DelayedMessage;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicInfo;
import io.levee.store.topic.TopicMessage;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The retained messages of a log topic. */
public final class LogSource implements MessageSource {

  static final String SCHEME = "log://";

  private static final int PAGE = 500;

  private final DestinationJobs.Census census;
  private final Topic topic;
  private final JmsDecoder decoder = JmsDecoder.strict();

  public LogSource(MessageStore store, String topic) {
    this(store, topic, new DestinationJobs.Census(store, false));
  }

  LogSource(MessageStore store, String topic, DestinationJobs.Census census) {
    this.census = census;
    this.topic = store.topics().get(topic);
  }

  @Override
  public String name() {
    return SCHEME + topic.name();
  }

  @Override
  public long count() {
    return topic.info().count();
  }

  @Override
  public boolean hasGroups() {
    return false;
  }

  @Override
  public List<FoundMessage> after(Bookmark position) {
    return position.isGrouped() || position.number() >= topic.info().last()
        ? List.of()
        : topic.read(Seek.after(position.number()), PAGE).messages().stream()
            .map(this::found)
            .toList();
  }

  @Override
  public Optional<Subject> whole() {
    TopicInfo info = topic.info();
    return Optional.of(new Subject.Log(info.name(), info.createdAtMillis(), info.last()));
  }

  @Override
  public Optional<MessageSource> delayed() {
    return Optional.of(new Schedule());
  }

  /** The broker names the log of a topic after that topic. */
  @Override
  public Optional<DestinationJobs> jobs() {
    return census.jobsOf(topic.name());
  }

  public FoundMessage found(StoredTopicMessage stored) {
    TopicMessage message = stored.message();
    Optional<JmsMessage> jms = decode(message);
    return new FoundMessage(
        new Bookmark(Bookmark.NO_GROUP, stored.position()),
        FoundMessage.idOf(jms).or(message::identity),
        fields("storedAt", stored.appendedAtMillis(), message, jms.isPresent()),
        RawBody.of(message.value()),
        jms,
        Optional.empty(),
        Optional.empty());
  }

  public FoundMessage found(DelayedMessage delayed) {
    DelayedAppend append = delayed.append();
    TopicMessage message = delayed.message();
    Optional<JmsMessage> jms = decode(message);
    return FoundMessage.delayed(
        new Bookmark(append.dueAtMillis(), append.number()),
        FoundMessage.idOf(jms).or(message::identity),
        fields("dueAt", append.dueAtMillis(), message, jms.isPresent()),
        RawBody.of(message.value()),
        jms,
        new Subject.Append(append));
  }

  private Optional<JmsMessage> decode(TopicMessage message) {
    return Optional.ofNullable(message.headers().get(JmsDecoder.LOG_HEADER))
        .flatMap(header -> decoder.decode(header, RawBody.of(message.value())));
  }

  private static Map<String, Object> fields(
      String timeField, long millis, TopicMessage message, boolean jms) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put(timeField, Instant.ofEpochMilli(millis));
    message.key().ifPresent(key -> fields.put("key", key));
    if (!jms) {
      message.eventAtMillis().ifPresent(at -> fields.put("eventAt", Instant.ofEpochMilli(at)));
      for (Map.Entry<String, Bytes> header : message.headers().entrySet()) {
        fields.put("header_" + header.getKey(), header.getValue());
      }
    }
    return fields;
  }

  /** The topic's delayed messages, in the order in which they are due. */
  private final class Schedule implements MessageSource {

    @Override
    public String name() {
      return "schedule of " + LogSource.this.name();
    }

    @Override
    public long count() {
      return topic.info().delayed().messages();
    }

    @Override
    public boolean hasGroups() {
      return true;
    }

    @Override
    public List<FoundMessage> after(Bookmark position) {
      DelayedAppend last =
          new DelayedAppend(topic.name(), Math.max(0, position.group()), position.number());
      return topic.delayedAfter(last, PAGE).items().stream().map(LogSource.this::found).toList();
    }
  }
}
