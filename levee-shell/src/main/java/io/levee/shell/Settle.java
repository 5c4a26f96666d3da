package io.levee.shell;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.store.topic.ConsumerGroup;
import java.util.List;

/** {@code ACK} and {@code NACK}: settles messages that a group has dispatched. */
final class Settle {

  private Settle() {}

  /** Acknowledges the messages. In a transaction, that takes effect at the commit. */
  record Acknowledge(TableName table, String group, List<Long> positions) implements Statement {
    @Override
    public ObjectNode run(Session session) {
      String topic = session.nameOf(table);
      ConsumerGroup workers = session.topic(table).group(group);
      int settled =
          session
              .transaction()
              .map(open -> open.work().acknowledge(topic, group, positions))
              .orElseGet(() -> workers.acknowledge(positions));
      return Json.object().put("acknowledged", settled);
    }
  }

  /** Releases the messages for redelivery, even if the transaction is then cancelled. */
  record Retry(TableName table, String group, List<Long> positions, long delayMillis)
      implements Statement {
    @Override
    public ObjectNode run(Session session) {
      session.transaction();
      ConsumerGroup workers = session.topic(table).group(group);
      return Json.object().put("given_back", workers.retry(positions, delayMillis));
    }
  }
}
