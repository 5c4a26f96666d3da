package io.levee.shell;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.store.Bytes;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * {@code UPDATE} and {@code UPSERT}: changes a record of a collection.
 *
 * @param table the collection
 * @param identity the record's key
 * @param change computes the new value; a missing record starts as an empty object
 * @param mustExist whether a missing record is an error
 */
record Rewrite(TableName table, String identity, UnaryOperator<JsonNode> change, boolean mustExist)
    implements Statement {

  @Override
  public ObjectNode run(Session session) {
    String collection = changeable(session, table);
    Bytes key = Bytes.utf8(identity);
    return session.change(tx -> {
      Optional<JsonNode> before = tx.get(collection, key).map(Json::parsed);
      if (mustExist && before.isEmpty()) {
        throw Refusal.NO_SUCH_RECORD.because(
            "Collection %s has no record %s. Use UPSERT to create it."
                .formatted(collection, identity));
      }
      JsonNode value = change.apply(before.orElseGet(Json::object));
      tx.put(collection, key, Json.bytes(value));
      ObjectNode answer = Json.object();
      answer.putArray("records").addObject().put("identity", identity).set("value", value);
      return committed -> answer;
    });
  }

  /** Returns the collection's name in the store. Refuses a topic. */
  static String changeable(Session session, TableName table) {
    String name = session.nameOf(table);
    if (session.shell().store().topics().find(name).isPresent()) {
      throw Refusal.TOPIC_IS_APPEND_ONLY.because(
          "Messages in topic %s cannot be changed or deleted. Append a new message instead."
              .formatted(table.text()));
    }
    return name;
  }
}
