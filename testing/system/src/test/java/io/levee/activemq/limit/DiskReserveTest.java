package io.levee.activemq.limit;

import static io.levee.Jms.delayed;
import static io.levee.Tasks.inBackground;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.FaultCase;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Future;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.scheduler.JobScheduler;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.usage.SystemUsage;
import org.apache.activemq.util.IOHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A disk with less free than the reserve: producers wait or are refused, as the broker is set up;
 * everything else goes on.
 */
final class DiskReserveTest extends FaultCase {

  /** A disk in memory, where there is one: nobody else writes to it meanwhile. */
  private static final Path MEMORY = Path.of("/dev/shm");

  private static final ActiveMQQueue DEAD_LETTERS = new ActiveMQQueue("ActiveMQ.DLQ");
  private static final long MIB = 1 << 20;

  private Path disk;

  @AfterEach
  void emptyTheDisk() throws Exception {
    if (disk != null) {
      try {
        broker.stop(); // its last sync needs the directory
      } finally {
        IOHelper.deleteFile(disk.toFile());
      }
    }
  }

  /** Half of the reserve is kept for acknowledgements, so those still go through. */
  private void startOnAFullDisk() throws Exception {
    long free = directory.toFile().getUsableSpace();
    adapter.setDiskReserve(String.valueOf(free + free / 8));
    start();
  }

  /** The broker makes it for the adapter that it has at that time. */
  private SystemUsage usage() throws Exception {
    broker.setPersistenceAdapter(adapter);
    return broker.getSystemUsage();
  }

  @Test
  void sendsAreRefusedAndMessagesCanStillBeTaken() throws Exception {
    storeAMessage();
    usage().setSendFailIfNoSpace(true);
    startOnAFullDisk();
    assertThatThrownBy(() -> send("refused"))
        .isInstanceOf(ResourceAllocationException.class)
        .hasMessageContaining("Persistent store is Full");
    assertThat(log.has("The store in " + store() + " has reached its disk reserve")).isTrue();
    assertThat(drain()).containsExactly("stored");
    stop();
    start();
    send("later");
    assertThat(drain()).containsExactly("later");
  }

  @Test
  void withoutALimitOfTheStoreItRefusesByItself() throws Exception {
    storeAMessage();
    usage().getStoreUsage().setLimit(0);
    startOnAFullDisk();
    assertThatThrownBy(() -> send("refused"))
        .isInstanceOf(JMSException.class)
        .hasMessageContaining("DISK_RESERVE");
    assertThat(drain()).containsExactly("stored");
    // To an empty queue too: it could hand the message out before the store has refused it.
    assertThatThrownBy(() -> send("refused")).isInstanceOf(JMSException.class);
    assertThat(drain()).isEmpty();
  }

  /** Has the client give a message up at once. */
  private void giveUp() throws Exception {
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(address());
    factory.getRedeliveryPolicy().setMaximumRedeliveries(0);
    try (Connection connection = factory.createConnection();
        Session session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
      connection.start();
      assertThat(session.createConsumer(QUEUE).receive(60_000)).isNotNull();
      session.rollback();
    }
  }

  @Test
  void whatAConsumerGivesUpGoesToTheDeadLettersAlsoOnAFullDisk() throws Exception {
    String large = "x".repeat(5 << 20); // a producer's would be streamed
    start();
    send("stored", large);
    stop();
    startOnAFullDisk(); // and without a queue for them
    giveUp();
    giveUp();
    await().until(() -> broker.getDestination(DEAD_LETTERS).browse().length == 2);
    assertThat(drain(broker, DEAD_LETTERS)).containsExactly("stored", large);
    assertThat(drain()).isEmpty();
  }

  @Test
  void sendersWaitWhileTheDiskIsFullAndGoOnByThemselves() throws Exception {
    disk = Files.createTempDirectory(Files.isDirectory(MEMORY) ? MEMORY : directory, "levee");
    long free = disk.toFile().getUsableSpace();
    long part = Math.min(64 * MIB, free / 16);
    moveTo(disk.resolve("levee"));
    adapter.setDiskReserve(String.valueOf(free - 4 * part));
    start();
    send("before");

    Path other = disk.resolve("other");
    fill(other, 4 * part);
    await().until(() -> broker.getSystemUsage().getStoreUsage().isFull());
    Future<Void> sending = inBackground(() -> send("waiting"));
    await().until(() -> log.has("Persistent store is Full"));
    assertThat(sending).isNotDone();
    assertThat(drain()).containsExactly("before");
    assertThat(sending).isNotDone();

    Files.delete(other);
    await().until(sending::isDone);
    sending.get();
    assertThat(log.has("is above its disk reserve again. Producers resume")).isTrue();
    assertThat(drain()).containsExactly("waiting");
  }

  /** A producer without a queue of its own leaves it to the sending to make the queue. */
  private void schedule() throws Exception {
    broker.setSchedulerSupport(true);
    start();
    broker.getJobSchedulerStore().getJobScheduler("JMS").stopDispatching();
    inSession(session -> {
      session.createProducer(null).send(QUEUE, delayed(session, "reminder", 1));
    });
    stop();
  }

  @Test
  void aScheduledMessageThatIsRefusedIsSentWhenThereIsRoomAgain() throws Exception {
    schedule();
    broker.setSchedulerSupport(true);
    startOnAFullDisk(); // where no queue can be made for it
    JobScheduler scheduler = broker.getJobSchedulerStore().getJobScheduler("JMS");
    await().until(() -> log.has(", will retry"));
    long refused = System.currentTimeMillis();
    await().until(() -> System.currentTimeMillis() > refused + 1_500); // covers the first retry
    assertThat(scheduler.getAllJobs()).hasSize(1);
    stop();

    broker.setSchedulerSupport(true);
    start();
    await().untilAsserted(() -> assertThat(drain()).containsExactly("reminder"));
  }

  @Test
  void aScheduledMessageLeavesAFullDiskAndWaitsForNoRoom() throws Exception {
    storeAMessage();
    schedule();
    broker.setSchedulerSupport(true);
    startOnAFullDisk();
    JobScheduler scheduler = broker.getJobSchedulerStore().getJobScheduler("JMS");
    await().until(() -> scheduler.getAllJobs().isEmpty());
    assertThat(drain()).containsExactly("stored", "reminder");
  }

  private static void fill(Path file, long bytes) throws IOException {
    byte[] piece = new byte[(int) MIB];
    try (OutputStream out = Files.newOutputStream(file)) {
      for (long left = bytes; left > 0; left -= piece.length) {
        out.write(piece);
      }
    }
  }
}
