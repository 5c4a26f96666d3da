package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.levee.dtx.narayana.NamedResource;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts on pairs of copies. Two runs have copied the log and the store at each step of a
 * transaction that moves on to commit, so a pair from one step is what a crash there leaves.
 */
@Tag("slow")
final class OutdatedLogTest {

  private static final Destination QUEUE = Destination.queue("q");
  private static final Message MESSAGE = Message.of(Bytes.EMPTY, Bytes.EMPTY);
  private static final String NODE = "outdated";

  @TempDir static Path copies;
  @TempDir Path work;

  @BeforeAll
  static void runTwice() throws Exception {
    Path log = copies.resolve("live-log");
    try (LevelDbMessageStore store = open(copies.resolve("live-store"));
        MessageStore second = open(copies.resolve("second-store"))) {
      try (Narayana narayana = Narayana.builder(log, NODE).store("queues", store).start()) {
        send(narayana, store, _ -> {});
      }
      copy(log, copies.resolve("log of the first run"));
      try (Narayana narayana =
          Narayana.builder(log, NODE).store("queues", store).store("second", second).start()) {
        send(narayana, second, _ -> {});
        copy(log, copies.resolve("log earlier in the run"));
        long copied = System.nanoTime();
        while (System.nanoTime() - copied < 1_000_000_000) { // the documented resolution
          send(narayana, second, _ -> {});
        }
        send(
            narayana,
            store,
            call -> {
              copy(log, copies.resolve("log at " + call));
              store.checkpointTo(copies.resolve("store at " + call));
            });
      }
    }
  }

  @Test
  void anOlderLogIsRefusedAndTheRightOneThenCommits() throws Exception {
    try (MessageStore store = restore("store at commit")) {
      assertRefused(restoreLog("log of the first run"), store);
      assertRefused(restoreLog("log earlier in the run"), store);
      Path ofAnEarlierVersion = restoreLog("live-log");
      Files.delete(ofAnEarlierVersion.resolve("levee-counter"));
      assertRefused(ofAnEarlierVersion, store);

      assertThat(messagesAfterAStart(restoreLog("log at commit"), store)).isEqualTo(3);
    }
  }

  @Test
  void anOlderLogThatHasRunAgainRefusesALateStoreUntilItsBranchIsResolved() throws Exception {
    try (MessageStore store = restore("store at commit");
        MessageStore second = open(work.resolve("second"));
        Narayana narayana =
            Narayana.builder(restoreLog("log of the first run"), NODE)
                .store("second", second)
                .start()) {
      send(narayana, second, _ -> {});

      assertThatIllegalStateException()
          .isThrownBy(() -> narayana.registerStore("queues", store))
          .withMessageContaining("is older than");
      BranchId branch = inDoubt(store);
      store.dtx().forceCommit(branch, _ -> {});
      store.dtx().forget(branch);
      narayana.registerStore("queues", store);

      send(narayana, store, _ -> {});
      assertThat(count(store)).isEqualTo(3);
    }
  }

  @Test
  void aCrashBeforeTheDecisionRollsBackEvenWithATornCounter() throws Exception {
    Path log = restoreLog("log at prepare");
    Files.write(log.resolve("levee-counter"), new byte[5], StandardOpenOption.APPEND);
    try (MessageStore store = restore("store at prepare")) {
      inDoubt(store);
      assertThat(messagesAfterAStart(log, store)).isEqualTo(2);
    }
  }

  @Test
  void anOlderStoreStartsWithTheCurrentLog() throws Exception {
    try (MessageStore store = restore("store at prepare")) {
      assertThat(messagesAfterAStart(restoreLog("live-log"), store)).isEqualTo(2);
    }
  }

  /** Earlier versions wrote neither the file nor an owner. */
  @Test
  void aBranchAndALogWithoutACounterRecover() throws Exception {
    Path log = restoreLog("log at commit");
    Files.delete(log.resolve("levee-counter"));
    try (MessageStore store = restore("store at commit")) {
      BranchId branch = inDoubt(store);
      store.dtx().rollback(branch);
      StoreTransaction again = store.begin();
      again.enqueue(QUEUE, MESSAGE);
      store.dtx().prepare(branch, again);

      assertThat(messagesAfterAStart(log, store)).isEqualTo(3);
    }
  }

  /** As after a change of leader. */
  @Test
  void theBranchOfAnotherNodeDoesNotConcernThisLog() throws Exception {
    try (MessageStore store = restore("store at commit")) {
      LogCheck.require(restoreLog("log of the first run"), "another", "queues", store);
      inDoubt(store);
    }
  }

  private static void assertRefused(Path log, MessageStore store) {
    assertThatIllegalStateException()
        .isThrownBy(() -> Narayana.builder(log, NODE).store("queues", store).start().close())
        .withMessageContainingAll(log + " is older than", "'queues'", "levee xa");
    inDoubt(store);
  }

  /** Includes one message that is sent after the recovery. */
  private static long messagesAfterAStart(Path log, MessageStore store) throws Exception {
    try (Narayana narayana = Narayana.builder(log, NODE).store("queues", store).start()) {
      send(narayana, store, _ -> {});
    }
    assertThat(store.dtx().list(0, 1).items()).isEmpty();
    return count(store);
  }

  private interface Step {
    void at(String call) throws IOException;
  }

  /** The other resource prepares after the store, and commits before it. */
  private static void send(Narayana narayana, MessageStore store, Step step) throws Exception {
    XAResource other =
        (XAResource)
            Proxy.newProxyInstance(
                XAResource.class.getClassLoader(),
                new Class<?>[] {XAResource.class},
                (self, method, arguments) ->
                    switch (method.getName()) {
                      case "prepare", "commit" -> {
                        step.at(method.getName());
                        yield XAResource.XA_OK;
                      }
                      case "equals", "isSameRM" ->
                          System.identityHashCode(self) == System.identityHashCode(arguments[0]);
                      case "hashCode" -> System.identityHashCode(self);
                      case "toString" -> "other";
                      case "setTransactionTimeout" -> false;
                      default -> null;
                    });
    narayana.transact(() -> {
      narayana.transaction(store).enqueue(QUEUE, MESSAGE);
      narayana
          .transactionManager()
          .getTransaction()
          .enlistResource(new NamedResource("other", other));
    });
  }

  private static BranchId inDoubt(MessageStore store) {
    assertThat(store.dtx().list(0, 2).items()).hasSize(1);
    return store.dtx().list(0, 1).items().getFirst().id();
  }

  private static long count(MessageStore store) {
    return store.find(QUEUE).orElseThrow().messageCount();
  }

  private MessageStore restore(String name) throws IOException {
    return open(copy(copies.resolve(name), work.resolve(name)));
  }

  private Path restoreLog(String name) throws IOException {
    return copy(copies.resolve(name), work.resolve(name));
  }

  private static LevelDbMessageStore open(Path directory) {
    LevelDbMessageStore store = LevelDbMessageStore.open(directory, StoreOptions.DEFAULT);
    store.declare(QUEUE);
    return store;
  }

  private static Path copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
    return to;
  }
}
