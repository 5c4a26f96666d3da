package io.levee.cli.message;

import io.levee.store.Bytes;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The retained messages of a log topic. */
final class LogSource implements MessageSource {

  static final String SCHEME = "log://";

  private static final int PAGE = 500;

  private final Topic topic;
  private final JmsDecoder decoder = JmsDecoder.strict();

  LogSource(Topic topic) {
    this.topic = topic;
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
    return position.number() >= topic.info().last()
        ? List.of()
        : topic.read(Seek.after(position.number()), PAGE).messages().stream()
            .map(this::found)
            .toList();
  }

  @Override
  public Optional<LongSupplier> purge() {
    return Optional.of(() -> topic.removeBefore(topic.info().last() + 1));
  }

  private FoundMessage found(StoredTopicMessage stored) {
    TopicMessage message = stored.message();
    RawBody body = RawBody.of(message.value());
    Optional<JmsMessage> jms =
        Optional.ofNullable(message.headers().get(JmsDecoder.LOG_HEADER))
            .flatMap(header -> decoder.decode(header, body));
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("storedAt", Instant.ofEpochMilli(stored.appendedAtMillis()));
    message.key().ifPresent(key -> fields.put("key", key));
    if (jms.isEmpty()) {
      message.eventAtMillis().ifPresent(at -> fields.put("eventAt", Instant.ofEpochMilli(at)));
      for (Map.Entry<String, Bytes> header : message.headers().entrySet()) {
        fields.put("header_" + header.getKey(), header.getValue());
      }
    }
    return new FoundMessage(
        new Bookmark(Bookmark.NO_GROUP, stored.position()),
        FoundMessage.idOf(jms).or(message::identity),
        fields,
        body,
        jms,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }
}
