package io.levee.shell;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.store.Bytes;
import io.levee.store.Item;
import java.util.Map;

/**
 * A declared consumer, which writes the messages of a topic into a collection as a member of a
 * group.
 *
 * @param name its full name
 * @param topic the topic's name in the store
 * @param group its consumer group
 * @param collection the collection's name in the store
 * @param identity the message field that holds the record's key
 * @param fields maps message fields to record fields; empty to store the whole message
 * @param quarantine whether a message that cannot be written is retried until the group
 *     dead-letters it; otherwise the consumer stops at it
 * @param parallelism how many messages are written at once
 * @param stopped why it has stopped; empty if it has not
 */
record DeclaredConsumer(
    String name,
    String topic,
    String group,
    String collection,
    String identity,
    Map<String, String> fields,
    boolean quarantine,
    int parallelism,
    String stopped) {

  DeclaredConsumer stoppedBecause(String reason) {
    return new DeclaredConsumer(
        name, topic, group, collection, identity, fields, quarantine, parallelism, reason);
  }

  /**
   * Converts a message to a record.
   *
   * @throws ShellException {@code WRONG_OPTION} if it cannot be converted
   */
  Item record(Bytes message) {
    JsonNode value = Json.shown(message);
    Bytes key = key(identity, value.path(identity));
    return new Item(key, Json.bytes(fields.isEmpty() ? value : mapped(value)));
  }

  /** Returns the record key for a value of the field {@code identity}. */
  static Bytes key(String identity, JsonNode name) {
    if (!(name.isTextual() && !name.textValue().isEmpty()) && !name.isIntegralNumber()) {
      throw Refusal.WRONG_OPTION.because(
          "The identity field %s must be a string or an integer, but is %s."
              .formatted(identity, name.isMissingNode() ? "missing" : name));
    }
    return Bytes.utf8(name.asText());
  }

  private ObjectNode mapped(JsonNode message) {
    ObjectNode record = Json.object();
    fields.forEach((from, to) -> {
      if (message.has(from)) {
        record.set(to, message.get(from));
      }
    });
    return record;
  }
}
