package io.levee.shell;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.store.Bytes;
import io.levee.store.Item;
import java.util.Map;

/**
 * A declared consumer: it writes the messages of a topic into a collection, as a member of a group.
 *
 * @param name its full name
 * @param topic the topic, as the store calls it
 * @param group the group that it is a member of
 * @param collection the collection, as the store calls it
 * @param identity the field of a message that names its record
 * @param fields which field of a message becomes which of the record; none for the whole message
 * @param quarantine whether a message that cannot be written is given back, until the group gives
 *     up on it; otherwise the consumer stops at it
 * @param parallelism how many messages are written at once
 * @param stopped why it has stopped; empty while it has not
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
   * The record that a message becomes.
   *
   * @throws ShellException {@code WRONG_OPTION} when it cannot become one
   */
  Item record(Bytes message) {
    JsonNode value = Json.shown(message);
    Bytes key = key(identity, value.path(identity));
    return new Item(key, Json.bytes(fields.isEmpty() ? value : mapped(value)));
  }

  /** The key of the record that the value of the field {@code identity} names. */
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
    fields.forEach(
        (from, to) -> {
          if (message.has(from)) {
            record.set(to, message.get(from));
          }
        });
    return record;
  }
}
