package io.levee.perf.peer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import jakarta.jms.Connection;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAResource;
import org.apache.activemq.command.XATransactionId;
import org.apache.activemq.store.memory.MemoryPersistenceAdapter;
import org.apache.activemq.util.ByteSequence;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("harnesses")
final class BareJournalTest {

  @TempDir private Path directory;
  private final AtomicInteger syncs = new AtomicInteger();

  @Test
  void syncsOncePerSendCommitAndPrepare() throws Exception {
    JournalRing ring = ring(file -> syncs.incrementAndGet(), 1);
    try (BrokerPeer broker =
            new ActiveMqBroker(
                "bare",
                new MemoryPersistenceAdapter(),
                directory,
                BrokerMode.DEFAULT,
                QueuePolicy.DEFAULT,
                List.of(next -> new BareJournal(next, ring)));
        Connection connection = broker.clients().createConnection();
        XAConnection xaConnection = broker.xaClients().createXAConnection()) {
      connection.start();
      send(connection.createSession(Session.AUTO_ACKNOWLEDGE), "alone");
      assertThat(syncs).hasValue(1);

      Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
      send(transacted, "undone");
      transacted.rollback();
      send(transacted, "first");
      Queue queue = send(transacted, "second");
      transacted.commit();
      assertThat(syncs).hasValue(2);

      assertThat(transacted.createConsumer(queue).receive()).isNotNull();
      transacted.commit();
      assertThat(syncs).hasValue(3);

      XASession xa = xaConnection.createXASession();
      XATransactionId id = new XATransactionId();
      id.setGlobalTransactionId(new byte[] {1});
      id.setBranchQualifier(new byte[] {1});
      xa.getXAResource().start(id, XAResource.TMNOFLAGS);
      send(xa, "prepared");
      xa.getXAResource().end(id, XAResource.TMSUCCESS);
      xa.getXAResource().prepare(id);
      assertThat(syncs).hasValue(4);
      xa.getXAResource().commit(id, false);
      assertThat(syncs).hasValue(5);
    }
    assertThat(Files.readString(directory.resolve("journal"), ISO_8859_1))
        .containsSubsequence("alone", "first", "second", "prepared")
        .doesNotContain("undone");
  }

  @Test
  void aSecondSyncRunsWhileTheFirstIsWaiting() throws Exception {
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    JournalRing.Sync firstWaits =
        file -> {
          if (syncs.incrementAndGet() == 1) {
            begun.complete(null);
            released.join();
          }
        };
    try (JournalRing ring = ring(firstWaits, 2)) {
      FutureTask<Void> first =
          new FutureTask<>(() -> {
            ring.append(new ByteSequence(new byte[1]));
            return null;
          });
      new Thread(first).start();
      begun.get();

      ring.append(new ByteSequence(new byte[2 << 20]));

      assertThat(first).isNotDone();
      released.complete(null);
      first.get();
    }
  }

  @Test
  void aFailedSyncIsNotConfirmedAndTheNextOneRuns() throws IOException {
    JournalRing.Sync firstFails =
        file -> {
          if (syncs.incrementAndGet() == 1) {
            throw new IOException("disk failure");
          }
        };
    try (JournalRing ring = ring(firstFails, 1)) {
      assertThatIOException()
          .isThrownBy(() -> ring.append(new ByteSequence(new byte[1])))
          .withMessageContaining("disk failure");

      ring.append(new ByteSequence(new byte[1]));
      assertThat(syncs).hasValue(2);
    }
  }

  private JournalRing ring(JournalRing.Sync sync, int concurrentSyncs) throws IOException {
    return new JournalRing(
        FileChannel.open(directory.resolve("journal"), CREATE, WRITE), sync, concurrentSyncs);
  }

  private static Queue send(Session session, String text) throws Exception {
    Queue queue = session.createQueue("orders");
    session.createProducer(queue).send(session.createTextMessage(text));
    return queue;
  }
}
