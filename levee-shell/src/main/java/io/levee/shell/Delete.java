package io.levee.shell;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.store.Bytes;
import io.levee.store.topic.DelayedAppend;
import io.levee.store.topic.DelayedMessage;
import io.levee.store.topic.Topic;
import java.util.Optional;

/** {@code DELETE}: removes a record of a collection, or cancels a delayed message. */
record Delete(TableName table, String identity) implements Statement {

  @Override
  public ObjectNode run(Session session) {
    return session.shell().store().topics().find(session.nameOf(table)).isPresent()
            && cancel(session, session.topic(table))
        ? Json.object().put("deleted", true)
        : delete(session);
  }

  /** Returns whether a delayed message was cancelled. Other messages are immutable. */
  private boolean cancel(Session session, Topic topic) {
    Optional<DelayedAppend> delayed = topic.findDelayed(identity).map(DelayedMessage::append);
    Optional<OpenTransaction> transaction = session.transaction();
    if (delayed.isPresent() && transaction.isPresent()) {
      transaction.get().work().cancel(delayed.get());
      return true;
    }
    return delayed.filter(topic::cancel).isPresent();
  }

  private ObjectNode delete(Session session) {
    String collection = Rewrite.changeable(session, table);
    Bytes key = Bytes.utf8(identity);
    return session.change(tx -> {
      boolean there = tx.get(collection, key).isPresent();
      tx.delete(collection, key);
      return committed -> Json.object().put("deleted", there);
    });
  }
}
