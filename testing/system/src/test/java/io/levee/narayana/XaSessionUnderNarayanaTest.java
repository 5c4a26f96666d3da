package io.levee.narayana;

import static io.levee.Tasks.inBackground;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.arjuna.ats.jta.common.jtaPropertyManager;
import io.levee.dtx.XaResourceManager;
import io.levee.dtx.XaSession;
import io.levee.dtx.narayana.NamedResource;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Future;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sessions that the application enlists itself, as with a Narayana of its own. */
@Tag("slow")
final class XaSessionUnderNarayanaTest {

  private static final Destination QUEUE = Destination.queue("q");

  @TempDir static Path directory;
  private static MessageStore store;
  private static Narayana narayana;
  private static TransactionManager manager;

  private final XaResourceManager branches = new XaResourceManager(store);

  @BeforeAll
  static void start() throws IOException {
    store = LevelDbMessageStore.open(directory.resolve("store"), StoreOptions.DEFAULT);
    narayana = Narayana.builder(directory.resolve("log"), "sessions").start();
    manager = narayana.transactionManager();
  }

  @AfterAll
  static void stop() throws SQLException {
    narayana.close();
    store.close();
  }

  @BeforeEach
  void empty() {
    store.remove(QUEUE);
    store.declare(QUEUE);
  }

  @Test
  void oneSessionServesRequiresNew() throws Exception {
    try (XaSession session = openThreadSession()) {
      manager.begin();
      enlistAndSend(session, "outer");
      Transaction outer = manager.suspend();
      assertThatIllegalStateException().isThrownBy(session::transaction);
      narayana.transact(() -> enlistAndSend(session, "inner"));
      assertThat(bodies()).containsExactly("inner");
      manager.resume(outer);
      send(session, "outer again");
      manager.commit();
    }
    assertThat(bodies()).containsExactly("inner", "outer", "outer again");
  }

  @Test
  void workAfterAnInnerTimeoutDoesNotReachTheOuterTransaction() throws Exception {
    try (XaSession session = openThreadSession()) {
      manager.begin();
      enlistAndSend(session, "outer");
      Transaction outer = manager.suspend();
      manager.begin();
      assertThatIllegalStateException().as("not enlisted").isThrownBy(session::transaction);
      enlistAndSend(session, "inner");
      Transaction inner = manager.getTransaction();
      Future<Void> reaper = inBackground(inner::rollback);
      reaper.get();

      assertThatIllegalStateException().isThrownBy(session::transaction);
      assertThatThrownBy(manager::commit).isInstanceOf(RollbackException.class);
      manager.resume(outer);
      manager.commit();
    }
    assertThat(bodies()).containsExactly("outer");
  }

  @Test
  void plainSessionRefusesInnerWorkInsteadOfAddingItToTheOuterBranch() throws Exception {
    try (XaSession session = branches.openSession()) {
      manager.begin();
      enlistAndSend(session, "outer");
      Transaction outer = manager.suspend();
      manager.begin();
      assertThat(manager.getTransaction().enlistResource(session.resource())).isFalse();
      assertThatIllegalStateException()
          .isThrownBy(session::transaction)
          .withMessageContaining("getTransactionKey");
      manager.rollback();
      manager.resume(outer);
      manager.commit();

      narayana.transact(() -> enlistAndSend(session, "next"));
    }
    assertThat(bodies()).containsExactly("outer", "next");
  }

  @Test
  void sessionsThatWereDelistedAndClosedCommitTogether() throws Exception {
    narayana.transact(() -> {
      for (String body : List.of("first", "second", "third")) {
        try (XaSession session = branches.openSession()) {
          enlistAndSend(session, body);
          manager.getTransaction().delistResource(session.resource(), XAResource.TMSUCCESS);
        }
      }
    });
    assertThat(bodies()).containsExactly("first", "second", "third");
  }

  @Test
  void sessionThatWasClosedWithoutBeingDelistedRollsAllBack() throws Exception {
    try (XaSession first = branches.openSession()) {
      manager.begin();
      enlistAndSend(first, "first");
      try (XaSession second = branches.openSession()) {
        enlistAndSend(second, "second");
      }
      assertThatThrownBy(manager::commit).isInstanceOf(RollbackException.class);
    }
    assertThat(bodies()).isEmpty();
  }

  @Test
  void resourceWhoseIsSameRmFailsDoesNotBreakTheNextEnlistment() throws Exception {
    try (XaSession first = new XaResourceManager(store).openSession();
        XaSession second = branches.openSession()) {
      XAResource disconnected =
          new NamedResource("driver", first.resource()) {
            @Override
            public boolean isSameRM(XAResource other) throws XAException {
              throw new XAException(XAException.XAER_RMFAIL);
            }
          };
      narayana.transact(() -> {
        manager.getTransaction().enlistResource(new NamedResource("first", disconnected));
        send(first, "first");
        enlistAndSend(second, "second");
      });
    }
    assertThat(bodies()).containsExactlyInAnyOrder("first", "second");
  }

  private XaSession openThreadSession() {
    var registry =
        jtaPropertyManager.getJTAEnvironmentBean().getTransactionSynchronizationRegistry();
    return branches.openSession(registry::getTransactionKey);
  }

  private static void enlistAndSend(XaSession session, String body) throws Exception {
    assertThat(manager.getTransaction().enlistResource(session.resource())).isTrue();
    send(session, body);
  }

  private static void send(XaSession session, String body) {
    session.transaction().enqueue(QUEUE, Message.of(Bytes.EMPTY, Bytes.utf8(body)));
  }

  private static List<String> bodies() {
    return store.browse(QUEUE, PageRequest.first(10)).items().stream()
        .map(message -> store.readBody(message).toUtf8())
        .toList();
  }
}
