package io.levee.spring.rows;

import static io.levee.spring.rows.KeyContract.LATER;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.spring.store.Queues;
import io.levee.store.Bytes;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens between the commit of a row and that of its copy. */
final class LateCopyTest extends RowsCase {

  private static final String INSERT = "insert into \\S*levee_jobs .*";
  private static final String LOAD = "select id, queue, due, .*";
  private static final Message STRAY = Message.of(Bytes.EMPTY, Bytes.utf8("stray"));

  /** Returns once the owner has seen the cancel. */
  private void cancelOn(Instance instance) {
    assertThat(inThread(() -> instance.queues.cancel("work", "key")).join()).isTrue();
    soon().until(() -> outside.queryForList("select id from levee_jobs").isEmpty());
  }

  @ParameterizedTest(name = "on another instance: {0}")
  @ValueSource(booleans = {true, false})
  void aCancelThatOvertakesAnEnqueueLeavesNoCopy(boolean elsewhere) {
    Instance a = start("a");
    Instance canceller = elsewhere ? start("b", NOT_LISTENING) : a;
    a.awaitHeartbeats(2); // the first sweep is over
    a.line.afterCommitOf(INSERT, () -> cancelOn(canceller));

    assertThat(a.queues.enqueue("work", "cancelled", LATER)).isTrue();

    assertThat(rows()).isEmpty();
    assertThat(a.delayed("work")).isZero();
  }

  @Test
  void aCancelThatOvertakesATakeoverLeavesNoCopy() {
    Instance a = start("a");
    a.queues.enqueue("work", "cancelled", LATER);
    a.close();
    Instance b = start("b", NOT_LISTENING);
    Gate loaded = gate();
    b.line.afterCommitOf(LOAD, loaded::pass);
    b.listeners().start();
    loaded.awaitArrivals(1);

    cancelOn(b);
    loaded.open();

    b.awaitHeartbeats(1);
    assertThat(b.copies()).isZero();
  }

  @Test
  void aCancelThatOvertakesAnAdoptionLeavesNoCopy() {
    String hashOfKey = "2c70e12b7a0646f92279f427c7b38e7334d8e5389cff167a1dc30e73f826b683";
    Message keyed = STRAY.withIdentity(MessageIdentity.of("levee.key:" + hashOfKey, 0));
    prepare(store -> Queues.commit(store, tx -> tx.enqueueAfter(WORK, keyed, 86_400_000)));
    Instance b = start("b", NOT_LISTENING);
    Line line = new Line(pool(url));
    line.afterCommitOf(INSERT, () -> cancelOn(b));

    Instance a = instance("a").line(line).start();

    assertThat(rows()).isEmpty();
    assertThat(a.copies()).isZero();
  }

  @Test
  void aSweepDuringAnAdoptionLeavesTheJobInItsLane() {
    prepare(store -> Queues.commit(store, tx -> tx.enqueue(WORK, STRAY.inLane(1))));
    Line line = new Line(pool(url));
    line.afterCommitOf(
        INSERT,
        () -> {
          int target = line.heartbeats() + 3;
          soon().until(() -> line.heartbeats() >= target);
        });

    Instance a = instance("a").line(line).with(NOT_LISTENING).start();

    assertThat(rows()).containsExactly("stray");
    assertThat(a.copies()).isOne();
    assertThat(a.store.browse(WORK, PageRequest.after(0, 9).inLane(1)).items()).hasSize(1);
  }

  @Test
  void aSweepThatRacesWithAnEnqueueDoesNotUndoAPurge() {
    prepare(_ -> {});
    Instance a = start("a", NOT_LISTENING);
    Gate loaded = gate();
    a.line.afterCommitOf(LOAD, loaded::pass);
    a.line.afterCommitOf(INSERT, () -> loaded.awaitArrivals(1));
    a.enqueue("purged");

    a.store.purge(WORK);
    loaded.open();

    awaitOnly();
  }

  /** Fills the stopped store of {@code a}. Its queue has held a copy, and so gets swept. */
  private void prepare(Consumer<MessageStore> fill) {
    Instance a = start("a", NOT_LISTENING);
    a.store.declare(WORK, DestinationOptions.DEFAULT.withLanes(3));
    a.queues.enqueue("work", "earlier", LATER);
    a.queues.cancel("work", "key");
    a.close();
    try (MessageStore store = openStore("a")) {
      fill.accept(store);
    }
  }
}
