package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.transaction.xa.XAException;
import org.junit.jupiter.api.Test;

/** A store's messages appear after the rows of their transaction. */
final class CommitOrderTest extends XaConsumerCase {

  private static final Message MESSAGE = Message.of(Bytes.EMPTY, Bytes.EMPTY);

  private final List<Long> visibleAtCommit = new CopyOnWriteArrayList<>();

  @Test
  void twoStoresThatEnlistFirstCommitLast() throws Exception {
    try (MessageStore second =
        LevelDbMessageStore.open(directory.resolve("second"), StoreOptions.DEFAULT)) {
      Topic events = second.topics().create("events", TopicOptions.KEEP_ALL);
      narayana.registerStore("topics", second);
      stub.beforeSecondPhase = () -> visibleAtCommit.add(count(RESULTS) + events.info().count());

      narayana.transact(() -> {
        narayana.transaction(store).enqueue(RESULTS, MESSAGE);
        narayana.transaction(second).append("events", TopicMessage.of(Bytes.EMPTY));
        narayana.connection(stub.source);
      });

      assertThat(visibleAtCommit).containsExactly(0L);
      assertThat(count(RESULTS) + events.info().count()).isEqualTo(2);
    }
  }

  @Test
  void theMessageOfAJobWaitsUntilRecoveryHasCommittedTheDatabase() throws Exception {
    stub.beforeSecondPhase =
        () -> {
          visibleAtCommit.add(count(RESULTS));
          if (visibleAtCommit.size() < 3) {
            throw new XAException(XAException.XAER_RMFAIL);
          }
        };

    start(ONE_ATTEMPT, this::writeAll).drain();

    awaitResult();
    assertThat(visibleAtCommit).containsExactly(0L, 0L, 0L);
    assertThat(attempts).containsExactly(1);
    assertCommitted(1);
  }

  @Test
  void anAppendWaitsThroughARestartWithoutItsDatabase() throws Exception {
    Topic events = store.topics().create("events", TopicOptions.KEEP_ALL);
    stopAtTheCommit(
        () -> narayana.transaction(store).append("events", TopicMessage.of(Bytes.EMPTY)));
    startNarayana();
    stub.beforeSecondPhase = () -> visibleAtCommit.add(count(RESULTS) + events.info().count());

    stub.down = false;

    awaitResult();
    assertThat(visibleAtCommit).containsExactly(0L);
    assertThat(events.info().count()).isOne();
  }

  @Test
  void anOperatorReleasesAMessageWhoseDatabaseIsGone() throws Exception {
    stopAtTheCommit(() -> {});
    stub.prepared.clear();
    try (Narayana without =
        Narayana.builder(directory.resolve("log"), "test")
            .store("queues", store)
            .database("rows", database.source())
            .start()) {
      String advice = without.recoveryStatus().blockedBranches().get(0);
      assertThat(advice).doesNotContain("delete");
      assertThat(count(RESULTS)).isZero();

      Files.createFile(
          Path.of(advice.replaceFirst(".*create the empty file (.*) instead\\.", "$1")));

      awaitResult();
      await().until(() -> without.recoveryStatus().pendingBranches() == 0);
    } finally {
      startNarayana();
    }
  }

  private void stopAtTheCommit(Narayana.Work more) throws Exception {
    stub.afterPrepare =
        () -> {
          stub.down = true;
          stub.terminateSessions();
        };
    narayana.transact(() -> {
      narayana.transaction(store).enqueue(RESULTS, MESSAGE);
      more.run();
      narayana.connection(stub.source);
    });
    narayana.close();
  }

  private static void awaitResult() {
    await().until(() -> count(RESULTS) == 1 && store.dtx().list(0, 1).items().isEmpty());
  }
}
