package io.levee.cli.archive;

import static org.awaitility.Awaitility.await;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.cli.RunningBroker;
import jakarta.jms.Connection;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQQueue;

/** A broker in this process that writes an archive. */
final class ArchivedBroker implements AutoCloseable {

  final RunningBroker running;
  final Session session;

  private final LeveePersistenceAdapter adapter = (LeveePersistenceAdapter) RunningBroker.levee();

  ArchivedBroker(Path directory, Path archive, Consumer<BrokerService> setUp) throws Exception {
    adapter.setArchiveDirectory(archive.toString());
    running = new RunningBroker(directory, adapter, setUp);
    session = running.connect("jms.clientID=app").createSession();
    awaitArchived();
  }

  void awaitArchived() {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () ->
                adapter
                    .archiveStatus()
                    .filter(status -> status.restorable() && status.lagCommits() == 0)
                    .isPresent());
  }

  /** Consumes all messages of a queue, and returns when the broker has stored that. */
  List<Message> drain(String name) throws Exception {
    ActiveMQQueue queue = new ActiveMQQueue(name);
    long count =
        running.service().getDestination(queue).getDestinationStatistics().getMessages().getCount();
    List<Message> messages = new ArrayList<>();
    try (Connection connection = running.connect("");
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED)) {
      MessageConsumer consumer = transacted.createConsumer(queue);
      while (messages.size() < count) {
        messages.add(Objects.requireNonNull(consumer.receive(60_000)));
        transacted.commit();
      }
    }
    return messages;
  }

  List<String> drainTexts(String name) throws Exception {
    List<String> texts = new ArrayList<>();
    for (Message message : drain(name)) {
      texts.add(message.getBody(String.class));
    }
    return texts;
  }

  @Override
  public void close() {
    running.close();
  }
}
