package io.levee.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Content;
import io.levee.store.ContentWriter;
import io.levee.store.DiskHolder;
import io.levee.store.DiskHolder.Kind;
import io.levee.store.Message;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import io.levee.store.Subscriptions.Start;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who holds the disk. Every message of these tests has a header of one byte. */
public abstract class DiskUseContract extends StoreContractCase {

  private static final Bytes EAGER = Bytes.utf8("eager");
  private static final Bytes LAZY = Bytes.utf8("lazy");
  private static final BranchId BRANCH = new BranchId(1, Bytes.utf8("b"), Bytes.EMPTY);

  @BeforeEach
  void declareDestinations() {
    store.declare(ORDERS);
    store.declare(BILLS);
    store.declare(NEWS);
  }

  @Test
  void destinationsTheLargestFirst() {
    putAll(ORDERS, "123");
    putAll(BILLS, "1234", "5678");

    assertThat(holders()).containsExactly("queue://bills 2 of 10", "queue://orders 1 of 4");
  }

  @Test
  void noMoreThanWereAskedFor() {
    putAll(ORDERS, "123");
    putAll(BILLS, "12345");

    assertThat(store.diskUse(1).more()).isTrue();
    assertThat(store.diskUse(1).holders())
        .singleElement()
        .satisfies(largest -> assertThat(largest.destination()).contains(BILLS));
    assertThatIllegalArgumentException().isThrownBy(() -> store.diskUse(0));
  }

  @Test
  void aSubscriptionHoldsWhatNobodyElseWaitsFor() {
    store.subscriptions().subscribe(NEWS, EAGER, Bytes.EMPTY, Start.AT_FIRST);
    store.subscriptions().subscribe(NEWS, LAZY, Bytes.EMPTY, Start.AT_FIRST);
    List<Position> all = putAll(NEWS, "1", "2", "3", "4");
    for (Position each : all.subList(0, 3)) {
      commit(tx -> tx.settle(NEWS, EAGER, each.sequence()));
    }

    assertThat(holders()).containsExactly("topic://news 4 of 8", "topic://news lazy 3 of 6");
  }

  @Test
  void theOnlySubscriptionHoldsItsWholeTopic() {
    store.subscriptions().subscribe(NEWS, LAZY, Bytes.EMPTY, Start.AT_FIRST);
    putAll(NEWS, "1", "2");

    assertThat(holders())
        .containsExactlyInAnyOrder("topic://news 2 of 4", "topic://news lazy 2 of 4");
  }

  @Test
  void aBranchHoldsWhatItStoresAndWhatItTakesUntilItEnds() {
    Position taken = put(ORDERS, "123");
    StoreTransaction work = store.begin();
    work.acknowledge(taken);
    work.enqueue(BILLS, Message.of(Bytes.utf8("h"), bytes(limits.inlineBodyBytes() + 1)));
    store.dtx().prepare(BRANCH, work);

    long stored = limits.inlineBodyBytes() + 2L;
    assertThat(holders())
        .containsExactly(BRANCH + " 2 of " + (stored + 4), "queue://orders 1 of 4");
    reopen();
    assertThat(holders())
        .containsExactly(BRANCH + " 2 of " + (stored + 4), "queue://orders 1 of 4");
    store.dtx().commit(BRANCH);
    assertThat(holders()).containsExactly("queue://bills 1 of " + stored);
  }

  @Test
  void aStreamedBodyIsUnfinishedUntilAMessageTakesIt() {
    ContentWriter writer = store.newContent();
    writer.write(new byte[2_000], 0, 2_000);
    Content content = writer.finish();

    assertThat(holders()).containsExactly("unfinished_bodies 1 of 2000");
    put(ORDERS, Message.of(Bytes.utf8("h"), content));
    assertThat(holders()).containsExactly("queue://orders 1 of 2001");
  }

  @Test
  void aCollectionHoldsItsKeysAndValuesUntilItIsRemoved() {
    store.collections().declare("effects");
    store.collections().declare("empty");
    commit(tx -> {
      tx.put("effects", Bytes.utf8("a"), Bytes.utf8("123"));
      tx.put("effects", Bytes.utf8("b"), Bytes.utf8("12345"));
    });

    assertThat(holders()).containsExactly("collection effects 2 of 10");
    commit(tx -> tx.delete("effects", Bytes.utf8("b")));
    reopen();
    assertThat(holders()).containsExactly("collection effects 1 of 4");
    store.collections().remove("effects");
    assertThat(holders()).isEmpty();
  }

  /** Without dead space, which depends on when a store writes its tables. */
  private List<String> holders() {
    return store.diskUse(100).holders().stream()
        .filter(holder -> holder.kind() != Kind.DEAD_SPACE)
        .map(DiskUseContract::text)
        .toList();
  }

  private static String text(DiskHolder holder) {
    String name =
        holder
            .destination()
            .map(Object::toString)
            .or(() -> holder.branch().map(Object::toString))
            .or(() -> holder.collection().map(collection -> "collection " + collection))
            .orElse(holder.kind().name().toLowerCase(Locale.ROOT));
    String subscription = holder.subscription().map(each -> " " + each.toUtf8()).orElse("");
    return name + subscription + " " + holder.count() + " of " + holder.bytes();
  }
}
