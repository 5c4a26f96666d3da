package io.levee.shell;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.List;

/** {@code CREATE} and {@code INSERT INTO} with {@code DELAY}: appends to a topic later. */
record Delay(TableName table, List<Row> rows, long delayMillis) implements Statement {

  @Override
  public ObjectNode run(Session session) {
    String topic = session.topic(table).name();
    TopicRules rules = session.shell().rules(topic);
    Instant due = session.shell().now().plusMillis(delayMillis);
    ObjectNode answer = Json.object();
    ArrayNode messages = answer.putArray("messages");
    List<Row> named = Insert.named(rows, session);
    named.forEach(row ->
        messages
            .addObject()
            .put("identity", row.identity())
            .put("due", due.toString())
            .set("value", row.value()));
    return session.change(tx -> {
      named.forEach(row ->
          tx.appendAt(topic, rules.message(row.identity(), row.value()), due.toEpochMilli()));
      return committed -> answer;
    });
  }
}
