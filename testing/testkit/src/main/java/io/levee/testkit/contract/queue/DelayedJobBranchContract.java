package io.levee.testkit.contract.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.QueueDelivery;
import io.levee.store.Receipt.Outcome;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Delayed jobs in XA branches. */
public abstract class DelayedJobBranchContract extends WorkQueueContractCase {

  private static final BranchId BRANCH = new BranchId(1, Bytes.utf8("g"), Bytes.utf8("b"));
  private static final MessageIdentity ID = MessageIdentity.of("reminder", 7);

  @Test
  void aDelayStartsAtThePrepareAndSurvivesRestartsBeforeAndAfterTheCommit() {
    StoreTransaction work = store.begin();
    work.enqueueAfter(ORDERS, named("a").inLane(2), 1000);
    advance(5000);
    store.dtx().prepare(BRANCH, work);
    advance(400);
    reopen();
    assertThat(info(ORDERS).delayedCount()).isZero();

    assertThat(store.dtx().commit(BRANCH).outcomes())
        .containsExactly(new Outcome(Status.APPLIED, Optional.empty()));

    reopen();
    assertThat(info(ORDERS).delayedCount()).isOne();
    QueueDelivery job = receiveAfter(600);
    assertThat(text(job)).isEqualTo("a");
    assertThat(job.position().lane()).isEqualTo(2);
  }

  @Test
  void aJobThatComesDueInDoubtArrivesWithTheCommit() {
    prepare(tx -> tx.enqueueAt(ORDERS, message("a"), clock.millis() + 10));
    advance(1000);
    reopen();
    assertThat(queue.receive(0)).isEmpty();

    Outcome outcome = store.dtx().commit(BRANCH).outcomes().get(0);

    assertThat(outcome.position()).contains(receive().position());
    assertThat(info(ORDERS).delayedCount()).isZero();
  }

  @Test
  void aRollbackAfterARestartLeavesNoJob() {
    Bytes body = bytes((int) limits.maxBodyBytes());
    prepare(tx -> tx.enqueueAfter(ORDERS, Message.of(Bytes.EMPTY, body).withIdentity(ID), 10));
    reopen();

    store.dtx().rollback(BRANCH);

    assertThat(info(ORDERS).delayedCount()).isZero();
    put(ORDERS, named("other"));
    advance(10);
    assertThat(receiveAll()).containsExactly("other");
  }

  @Test
  void aBranchCanReplaceAMessageWithAJobThatCanThenBeCancelled() {
    put(ORDERS, named("this run"));
    QueueDelivery run = receive();
    prepare(tx -> {
      tx.acknowledge(run);
      tx.enqueueAfter(ORDERS, named("next run"), 10);
    });
    assertThat(statusOf(tx -> tx.cancelDelayed(ORDERS, ID))).isEqualTo(Status.ABSENT);
    reopen();

    store.dtx().commit(BRANCH);

    assertThat(statusOf(tx -> tx.cancelDelayed(ORDERS, ID))).isEqualTo(Status.APPLIED);
    advance(10);
    assertThat(receiveAll()).isEmpty();
  }

  @Test
  void anIdentityThatIsReservedAfterThePrepareMakesTheJobADuplicate() {
    prepare(tx -> tx.enqueueAfter(ORDERS, named("prepared"), 10));
    commit(tx -> tx.enqueueAfter(ORDERS, named("committed"), 20));

    assertThat(store.dtx().commit(BRANCH).outcomes())
        .containsExactly(new Outcome(Status.DUPLICATE, Optional.empty()));
    assertThat(text(receiveAfter(20))).isEqualTo("committed");
    assertThat(receiveAll()).isEmpty();
  }

  @Test
  void aPreparedJobKeepsItsQueueFromBeingPurgedOrRemoved() {
    prepare(tx -> tx.enqueueAfter(ORDERS, message("a"), 10));

    assertThat(refusal(() -> store.purge(ORDERS))).isEqualTo(Code.BRANCH_IN_DOUBT);
    assertThat(refusal(() -> store.remove(ORDERS))).isEqualTo(Code.BRANCH_IN_DOUBT);
  }

  @Test
  void aPrepareRefusesACancelAReservedIdentityAndATopic() {
    store.declare(NEWS);
    commit(tx -> tx.enqueueAfter(ORDERS, named("a"), 10));

    assertThat(refusalAtPrepare(tx -> tx.cancelDelayed(ORDERS, ID))).isEqualTo(Code.NOT_IN_BRANCH);
    assertThat(refusalAtPrepare(tx -> tx.enqueue(ORDERS, named("b")))).isEqualTo(Code.DUPLICATE_ID);
    assertThat(refusalAtPrepare(tx -> tx.enqueueAfter(ORDERS, named("c"), 5)))
        .isEqualTo(Code.DUPLICATE_ID);
    assertThat(refusalAtPrepare(tx -> tx.enqueueAfter(NEWS, message("d"), 5)))
        .isEqualTo(Code.WRONG_KIND);
    assertThat(store.dtx().find(BRANCH)).isEmpty();
    assertThat(text(receiveAfter(10))).isEqualTo("a");
  }

  private static Message named(String body) {
    return message(body).withIdentity(ID);
  }

  private void prepare(Consumer<StoreTransaction> work) {
    prepare(BRANCH, work);
  }

  private Code refusalAtPrepare(Consumer<StoreTransaction> work) {
    return refusal(() -> prepare(work));
  }
}
