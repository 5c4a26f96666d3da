package io.levee.shell;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Appended;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.util.List;

/** {@code CREATE} and {@code INSERT INTO}: appends to a topic, or puts into a collection. */
record Insert(TableName table, List<Row> rows) implements Statement {

  /** An error for a duplicate identity would show an anonymous client which messages exist. */
  @Override
  public boolean isForAnyone() {
    return rows.stream().noneMatch(Row::isNamed);
  }

  @Override
  public ObjectNode run(Session session) {
    List<Row> named = named(rows, session);
    String name = session.nameOf(table);
    return session.shell().store().topics().find(name).isPresent()
        ? append(session, name, named)
        : put(session, name, named);
  }

  /** Generates an identity for each row that has none. */
  static List<Row> named(List<Row> rows, Session session) {
    return rows.stream()
        .map(row -> row.isNamed() ? row : new Row(session.shell().newIdentity(), row.value()))
        .toList();
  }

  private static ObjectNode append(Session session, String topic, List<Row> rows) {
    TopicRules rules = session.shell().rules(topic);
    List<TopicMessage> messages =
        rows.stream().map(row -> rules.message(row.identity(), row.value())).toList();
    if (!session.isSignedIn()) {
      return appendForAnyone(session, topic, messages, rows);
    }
    return session.change(tx -> {
      Appended appended = tx.append(topic, messages);
      return committed -> committed ? appended(rows, appended) : unplaced(rows);
    });
  }

  private static ObjectNode appendForAnyone(
      Session session, String topic, List<TopicMessage> messages, List<Row> rows) {
    TopicOptions options = session.shell().store().topics().get(topic).info().options();
    if (options.publicRate().isEmpty()) {
      throw Session.signInRequired();
    }
    session.shell().publicAppender(topic).append(messages, CommitDurability.SYNC);
    return unplaced(rows);
  }

  /** Lists each message with its position. A duplicate has no position. */
  private static ObjectNode appended(List<Row> rows, Appended appended) {
    ObjectNode answer = Json.object();
    ArrayNode messages = answer.putArray("messages");
    for (int i = 0; i < rows.size(); i++) {
      if (!appended.repeated().containsKey(i)) {
        messages
            .addObject()
            .put("identity", rows.get(i).identity())
            .put("position", appended.position(i))
            .set("value", rows.get(i).value());
      }
    }
    return answer;
  }

  /** Lists no positions: the commit assigns them, and anonymous clients must not see them. */
  private static ObjectNode unplaced(List<Row> rows) {
    return listed("messages", rows);
  }

  private static ObjectNode listed(String name, List<Row> rows) {
    ObjectNode answer = Json.object();
    ArrayNode list = answer.putArray(name);
    rows.forEach(row -> list.addObject().put("identity", row.identity()).set("value", row.value()));
    return answer;
  }

  private static ObjectNode put(Session session, String collection, List<Row> rows) {
    if (!session.isSignedIn()) {
      throw Session.signInRequired();
    }
    return session.change(tx -> {
      rows.forEach(row -> put(tx, collection, row));
      return committed -> listed("records", rows);
    });
  }

  private static void put(StoreTransaction tx, String collection, Row row) {
    Bytes key = Bytes.utf8(row.identity());
    if (tx.get(collection, key).isPresent()) {
      throw new StoreException(
          Code.IDENTITY_EXISTS,
          "Collection %s already has a record %s. Use UPDATE or UPSERT to change it."
              .formatted(collection, row.identity()));
    }
    tx.put(collection, key, Json.bytes(row.value()));
  }
}
