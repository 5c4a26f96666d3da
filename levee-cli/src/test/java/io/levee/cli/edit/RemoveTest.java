package io.levee.cli.edit;

import static io.levee.cli.BranchStore.ORDERS;
import static io.levee.cli.BranchStore.bodies;
import static io.levee.cli.BranchStore.message;
import static io.levee.cli.BranchStore.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.cli.BranchStore;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import io.levee.store.Subscriptions.Start;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code levee remove} on an application's store. */
final class RemoveTest {

  private static final StoreOptions OPTIONS = StoreOptions.DEFAULT.withDiskReserveBytes(0);
  private static final Destination NEWS = Destination.topic("news");
  private static final Bytes OLD = Bytes.utf8("old");

  @TempDir private Path directory;
  private MessageStore store;
  private Position first;

  @BeforeEach
  void fill() {
    store = LevelDbMessageStore.open(directory, OPTIONS);
    store.declare(ORDERS);
    store.declare(NEWS);
    store.subscriptions().subscribe(NEWS, OLD, Bytes.EMPTY, Start.AT_FIRST);
    store.subscriptions().subscribe(NEWS, Bytes.utf8("kept"), Bytes.EMPTY, Start.AT_FIRST);
    first = put(store, ORDERS, message("a"));
    put(store, NEWS, message("x"));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Levee.Result run(String line) {
    return Levee.run(Levee.words(line + " --online", directory));
  }

  private Levee.Result confirmAfter(Runnable meanwhile, String line) {
    return Levee.answering(
        () -> {
          meanwhile.run();
          return "yes\n";
        },
        Levee.words(line + " --online", directory));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void removesAQueueWithItsJobsAndOneSubscription(boolean stopped) throws IOException {
    StoreTransaction later = store.begin();
    later.enqueueAfter(ORDERS, message("later"), 3_600_000);
    later.commit();
    store.declare(Destination.queue("empty"));
    if (stopped) {
      store.close();
    }
    assertThat(run("remove DIR orders --dry-run").out())
        .containsExactly(
            "Would delete 2 messages from queue://orders.",
            "  including 1 delayed job",
            "Would remove queue://orders.",
            "The store has no archive, so the deletion is final.");

    assertThat(
            run("remove DIR queue://> --yes --json")
                .assertDone()
                .json()
                .findValuesAsText("removed"))
        .containsExactly("true", "true");
    run("remove DIR news --subscription old --yes").assertDone();

    store.close();
    store = LevelDbMessageStore.open(directory, OPTIONS);
    assertThat(store.destinations()).extracting(DestinationInfo::destination).containsExactly(NEWS);
    assertThat(store.subscriptions().list(NEWS))
        .extracting(it -> it.name().toUtf8() + it.pendingCount())
        .containsExactly("kept1");
  }

  @Test
  void refusesWhatIsInUseAndDeletesNothing() {
    BranchStore.prepare(
        store,
        BranchStore.branch(1),
        work -> {
          work.acknowledge(first);
          work.settle(NEWS, OLD, 1);
        });
    run("remove DIR orders --yes").assertRefused(Exit.FAILED, "7:747831:62", "levee xa");
    run("remove DIR news --subscription old --yes").assertRefused(Exit.FAILED, "7:747831:62");
    run("xa rollback DIR 7:747831:62 --yes").assertDone();
    run("remove DIR news --yes").assertRefused(Exit.FAILED, "--subscription");
    run("remove DIR orders --delayed --yes").assertRefused(Exit.USAGE, "--delayed");

    Levee.Result late = confirmAfter(() -> store.workQueue(ORDERS), "remove DIR orders");

    assertThat(late.status()).isEqualTo(Exit.BAD);
    run("remove DIR orders --yes").assertRefused(Exit.FAILED, "work queue");
    assertThat(bodies(store, ORDERS)).containsExactly("a");
  }

  @Test
  void aMessageThatCameAfterThePlanKeepsItsSourceUnlessTheOptionSaysOtherwise() {
    for (String line : List.of("remove DIR orders", "remove DIR news --subscription old")) {
      Destination source = line.contains("news") ? NEWS : ORDERS;
      Levee.Result kept = confirmAfter(() -> put(store, source, message("late")), line);

      assertThat(kept.status()).isEqualTo(Exit.BAD);
      assertThat(kept.text()).startsWith("Deleted 1 ").contains("--discard-new");
      assertThat(run(line + " --dry-run").text()).startsWith("Would delete 1 ");

      Levee.Result removed =
          confirmAfter(() -> put(store, source, message("more")), line + " --discard-new");
      assertThat(removed.status()).isEqualTo(Exit.DONE);
      assertThat(removed.err().toString()).contains("after the plan was discarded too");
    }
    assertThat(store.find(ORDERS)).isEmpty();
    assertThat(store.subscriptions().find(NEWS, OLD)).isEmpty();
  }
}
