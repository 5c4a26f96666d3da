package io.levee.cli.archive;

import static io.levee.Jms.textsOf;
import static org.awaitility.Awaitility.await;

import io.levee.BrokerSetups;
import io.levee.cli.Levee;
import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Store;
import jakarta.jms.Connection;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.activemq.command.ActiveMQQueue;

/** The steps that the tests of a broker's archive share. */
final class Archiving {

  private Archiving() {}

  static TestBroker archivingTo(Path archive, Path directory) {
    return BrokerSetups.forCommands(Store.LEVEE, directory)
        .withLevee(adapter -> adapter.setArchiveDirectory(archive.toString()));
  }

  static void awaitArchived(TestBroker broker) {
    await()
        .until(() ->
            broker
                .adapter()
                .archiveStatus()
                .filter(status -> status.restorable() && status.lagCommits() == 0)
                .isPresent());
  }

  /** Consumes all messages of a queue, and returns when the broker has stored that. */
  static List<Message> drain(TestBroker broker, String name) throws Exception {
    ActiveMQQueue queue = new ActiveMQQueue(name);
    long count = broker.size(queue);
    List<Message> messages = new ArrayList<>();
    try (Connection connection = broker.connect("");
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED)) {
      MessageConsumer consumer = transacted.createConsumer(queue);
      while (messages.size() < count) {
        messages.add(Objects.requireNonNull(consumer.receive(60_000)));
        transacted.commit();
      }
    }
    return messages;
  }

  static List<String> drainTexts(TestBroker broker, String name) throws Exception {
    return textsOf(drain(broker, name));
  }

  /** The arguments of each command that an edit has printed, with its file in {@code directory}. */
  static List<Object[]> undoCommands(Levee.Result edit, Path directory) {
    return edit.out().stream()
        .filter(line -> line.startsWith("  levee "))
        .flatMap(line -> Stream.of(line.split(" && ")))
        .map(line -> command(line, directory))
        .toList();
  }

  /** The arguments of the command with which {@code line} ends. */
  static Object[] command(String line, Path directory) {
    return Stream.of(line.substring(line.indexOf("levee ")).split(" "))
        .skip(1)
        .map(word -> word.endsWith(".jsonl") ? directory.resolve(word) : word)
        .toArray();
  }
}
