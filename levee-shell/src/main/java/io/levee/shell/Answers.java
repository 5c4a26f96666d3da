package io.levee.shell;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.store.Bytes;
import io.levee.store.Item;
import io.levee.store.topic.Deliveries;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicPage;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds the JSON results of reads. */
final class Answers {

  private final Session session;

  /** Results use the topic names of {@code session}. */
  Answers(Session session) {
    this.session = session;
  }

  static ObjectNode records(List<Item> items) {
    ObjectNode answer = Json.object();
    ArrayNode records = answer.putArray("records");
    for (Item item : items) {
      records
          .addObject()
          .put("identity", item.key().toUtf8())
          .set("value", Json.shown(item.value()));
    }
    return answer;
  }

  ObjectNode messages(TopicPage page) {
    ObjectNode answer = Json.object();
    ArrayNode messages = answer.putArray("messages");
    page.messages().forEach(message -> messages.add(message(message)));
    return withLapsed(answer, page.lapsed());
  }

  ObjectNode deliveries(Deliveries deliveries) {
    ObjectNode answer = Json.object();
    ArrayNode messages = answer.putArray("messages");
    deliveries
        .messages()
        .forEach(delivery ->
            messages.add(message(delivery.message()).put("deliveries", delivery.deliveries())));
    return withLapsed(answer, deliveries.lapsed());
  }

  private static ObjectNode withLapsed(ObjectNode answer, long lapsed) {
    return lapsed == 0 ? answer : answer.put("lapsed", lapsed);
  }

  /** Messages that other programs appended need not have an identity. */
  private ObjectNode message(StoredTopicMessage stored) {
    ObjectNode answer = Json.object();
    stored.message().identity().ifPresent(identity -> answer.put("identity", identity));
    answer.put("position", stored.position());
    if (stored.message().isTombstone()) {
      answer.set("key", Json.shown(stored.message().key().orElseThrow()));
      return answer.putNull("value");
    }
    answer.set("value", value(stored.message()));
    return answer;
  }

  /** The value of a dead letter includes its origin. */
  private JsonNode value(TopicMessage message) {
    JsonNode value = Json.shown(message.value());
    if (!message.headers().containsKey(TopicMessage.DEAD_TOPIC)) {
      return value;
    }
    Map<String, Bytes> headers = message.headers();
    return Json.object()
        .put("topic", session.shortName(text(headers, TopicMessage.DEAD_TOPIC)))
        .put("group", text(headers, TopicMessage.DEAD_GROUP))
        .put("position", Long.parseLong(text(headers, TopicMessage.DEAD_POSITION)))
        .put("deliveries", Long.parseLong(text(headers, TopicMessage.DEAD_DELIVERIES)))
        .set("value", value);
  }

  private static String text(Map<String, Bytes> headers, String name) {
    return Optional.ofNullable(headers.get(name)).map(Bytes::toUtf8).orElse("0");
  }
}
