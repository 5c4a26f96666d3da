package io.levee.shell;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.Deliveries;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Topic;
import java.util.Optional;

/** {@code READ FROM}: reads after a position, advances a named reader, or receives from a group. */
record Read(TableName table, Optional<String> consumer, Optional<Long> after, int limit)
    implements Statement {

  @Override
  public ObjectNode run(Session session) {
    Topic topic = session.topic(table);
    Answers answers = new Answers(session);
    if (consumer.isEmpty()) {
      return answers.messages(topic.read(Seek.after(after.orElse(0L)), limit));
    }
    return isGroup(topic, consumer.get())
        ? answers.deliveries(handOut(session, topic.group(consumer.get())))
        : readOn(session, consumer.get(), answers);
  }

  static boolean isGroup(Topic topic, String name) {
    return topic.info().groups().stream().anyMatch(group -> group.name().equals(name));
  }

  private Deliveries handOut(Session session, ConsumerGroup group) {
    if (after.isPresent()) {
      throw Refusal.AFTER_ON_GROUP.because(
          "AFTER is not allowed because %s is a group. To move it, use ALTER GROUP with START AT."
              .formatted(group.name()));
    }
    Optional<OpenTransaction> transaction = session.transaction();
    Deliveries deliveries = group.poll(Math.min(limit, GroupOptions.MAX_IN_FLIGHT));
    transaction.ifPresent(open -> open.take(group, deliveries.messages()));
    if (!deliveries.messages().isEmpty()) {
      // The ACK may come from a later shell. Unlike a deadline, a delay outlasts this one.
      group.retry(
          deliveries.messages().stream().map(Delivery::position).toList(),
          group.info().options().ackDeadlineMillis());
    }
    return deliveries;
  }

  private ObjectNode readOn(Session session, String reader, Answers answers) {
    String topic = session.nameOf(table);
    return session.change(tx -> {
      after.ifPresent(position -> tx.seek(topic, reader, Seek.after(position)));
      ObjectNode page = answers.messages(tx.read(topic, reader, limit));
      return committed -> page;
    });
  }
}
