package io.levee.dtx.narayana;

import static io.levee.dtx.narayana.WatchedResource.NOTHING;
import static io.levee.testkit.contract.StoreContractCase.bodiesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.levee.dtx.XaCase;
import io.levee.dtx.XaResourceManager;
import io.levee.dtx.XaSession;
import io.levee.dtx.narayana.DyingSender.Moment;
import io.levee.engine.Engine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.BranchId;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.testkit.ForkedJvm;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.Transaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Narayana ends what is in doubt in a store. Each transaction sends a message to the store of
 * {@link XaCase} and one to another store, which lies in a directory.
 */
@Tag("slow")
class NarayanaRecoveryTest extends XaCase {

  @TempDir static Path log;
  private static Narayana narayana;

  @TempDir Path directory;
  private MessageStore first;
  private MessageStore second;
  private MessageStore other;
  private XaResourceManager otherManager;
  private final List<NarayanaRecovery> registered = new ArrayList<>();

  @BeforeAll
  static void startNarayana() throws Exception {
    narayana = Narayana.startedAt(log);
  }

  @BeforeEach
  void openOther() {
    other = openAt("other");
    otherManager = new XaResourceManager(other);
    register("store", manager);
    register("other", otherManager);
  }

  @AfterEach
  void closeOther() throws IOException {
    unregisterAll();
    if (second != null) {
      closeAt("first", first);
      closeAt("second", second);
    }
    closeAt("other", other);
    assertThat(decisions()).as("what Narayana still has in its log").isEmpty();
  }

  @Test
  void whatADeadProcessHadDecidedIsCommitted() throws Exception {
    letASenderDie(Moment.DECIDED);
    assertThat(inDoubt(first)).hasSize(1);
    assertThat(inDoubt(second)).hasSize(1);

    narayana.recover();

    assertThat(bodies(first)).containsExactly("a");
    assertThat(bodies(second)).containsExactly("b");
  }

  @Test
  void whatADeadProcessHadNotDecidedIsRolledBack() throws Exception {
    letASenderDie(Moment.UNDECIDED);
    assertThat(inDoubt(first)).hasSize(1);

    narayana.recover();

    assertThat(inDoubt(first)).isEmpty();
    assertThat(bodies(first)).isEmpty();
    assertThat(bodies(second)).isEmpty();
  }

  @Test
  void aStoreThatHadCommittedWhenTheProcessDiedIsKnownByItsName() throws Exception {
    letASenderDie(Moment.FIRST_COMMITTED);
    assertThat(inDoubt(first)).isEmpty();
    assertThat(inDoubt(second)).hasSize(1);
    assertThat(decisions()).hasSize(1);

    narayana.recover();

    assertThat(decisions()).isEmpty();
    assertThat(bodies(first)).containsExactly("a");
    assertThat(bodies(second)).containsExactly("b");
  }

  /** Then opens its two stores, and registers them for recovery. */
  private void letASenderDie(Moment moment) throws Exception {
    try (ForkedJvm sender =
        ForkedJvm.start(
            DyingSender.class,
            log.toString(),
            directory.resolve("first").toString(),
            directory.resolve("second").toString(),
            moment.name())) {
      List<String> output = sender.readAll();
      assertThat(sender.exitCode()).as(() -> output.toString()).isEqualTo(DyingSender.DIED);
    }
    first = openAt("first");
    second = openAt("second");
    register("first", new XaResourceManager(first));
    register("second", new XaResourceManager(second));
  }

  @Test
  void aCommitThatTheStoreDidNotTakeIsToldAgainWhenItIsOpenAgain() throws Exception {
    sendToBoth(NOTHING, () -> engine.failBefore(1));
    assertThat(bodies(other)).containsExactly("b");

    narayana.recover(); // the store is out of order: nothing changes
    reopen();
    assertThat(recovered()).hasSize(1);
    register("store", manager);
    narayana.recover();

    assertThat(recovered()).isEmpty();
    assertThat(bodies()).containsExactly("a");
  }

  @Test
  void aForcedOutcomeIsReportedUntilAnOperatorHasNarayanaForgetIt() throws Exception {
    assertThatExceptionOfType(HeuristicMixedException.class)
        .isThrownBy(() -> sendToBoth(NOTHING, () -> store.dtx().forceRollback(onlyBranch())));

    assertThat(bodies()).isEmpty();
    assertThat(bodies(other)).containsExactly("b");
    narayana.recover();
    assertThat(recovered()).hasSize(1);

    narayana.forgetForcedOutcomes();
    assertThat(recovered()).isEmpty();
  }

  @Test
  void aForcedOutcomeThatIsTheDecidedOneIsForgottenByTheNextScan() throws Exception {
    sendToBoth(NOTHING, () -> store.dtx().forceCommit(onlyBranch(), receipt -> {}));
    assertThat(recovered()).hasSize(1);

    narayana.recover();

    assertThat(recovered()).isEmpty();
    assertThat(bodies()).containsExactly("a");
    assertThat(bodies(other)).containsExactly("b");
  }

  @Test
  void aScanLeavesWhatIsBeingCommittedAlone() throws Exception {
    sendToBoth(narayana::recover, narayana::recover);

    assertThat(bodies()).containsExactly("a");
    assertThat(bodies(other)).containsExactly("b");
  }

  /** One transaction over both stores; this one, the last in each phase, has something happen. */
  private void sendToBoth(Runnable afterPrepare, Runnable beforeCommit) throws Exception {
    try (XaSession otherSession = otherManager.openSession()) {
      narayana.transactions().begin();
      Transaction transaction = narayana.transactions().getTransaction();
      transaction.enlistResource(new NamedResource("other", otherSession.resource()));
      transaction.enlistResource(
          new WatchedResource("store", resource, afterPrepare, beforeCommit));
      session.transaction().enqueue(ORDERS, message("a"));
      otherSession.transaction().enqueue(ORDERS, message("b"));
      narayana.transactions().commit();
    }
  }

  /** Each transaction that Narayana has decided, and does not know to be done, is a file. */
  private static List<Path> decisions() throws IOException {
    try (Stream<Path> all = Files.walk(log)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  private BranchId onlyBranch() {
    return inDoubt(store).get(0);
  }

  private void register(String name, XaResourceManager each) {
    NarayanaRecovery helper = new NarayanaRecovery(name, each);
    registered.add(helper);
    narayana.resources().addXAResourceRecoveryHelper(helper);
  }

  private void unregisterAll() {
    registered.forEach(narayana.resources()::removeXAResourceRecoveryHelper);
    registered.clear();
  }

  private MessageStore openAt(String name) {
    MessageStore opened =
        LevelDbMessageStore.open(
            directory.resolve(name), StoreOptions.DEFAULT.withDiskReserveBytes(0));
    opened.declare(ORDERS);
    return opened;
  }

  private void closeAt(String name, MessageStore opened) {
    opened.close();
    try (Engine closed =
        LevelDbEngine.openExisting(directory.resolve(name), EngineOptions.defaults()).engine()) {
      assertThat(StoreCheck.faults(closed)).as("what the check of " + name + " finds").isEmpty();
    }
  }

  private static List<BranchId> inDoubt(MessageStore store) {
    return store.dtx().list(0, 100).items().stream().map(info -> info.id()).toList();
  }

  private static List<String> bodies(MessageStore store) {
    return bodiesOf(store.browse(ORDERS, PageRequest.first(1000)));
  }
}
