package io.levee.testkit.contract;

import static io.levee.store.StoreException.Code.MESSAGE_GONE;
import static io.levee.store.StoreException.Code.NAME_TOO_LONG;
import static io.levee.store.StoreException.Code.TRANSACTION_TOO_LARGE;
import static io.levee.store.StoreException.Code.UNKNOWN_COLLECTION;
import static io.levee.store.StoreException.Code.UNKNOWN_DESTINATION;
import static io.levee.store.StoreException.Code.VALUE_TOO_LARGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.tuple;

import io.levee.store.Bytes;
import io.levee.store.CollectionInfo;
import io.levee.store.Destination;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.Page;
import io.levee.store.Position;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Collections of a program's own keys and values. */
public abstract class CollectionContract extends StoreContractCase {

  private static final String STOCK = "stock";

  @BeforeEach
  void declareStock() {
    store.collections().declare(STOCK);
    store.declare(ORDERS);
  }

  @Test
  void aNewCollectionIsEmpty() {
    assertThat(store.collections().declare("new")).isEqualTo(new CollectionInfo("new", 0, 0));
    assertThat(store.collections().find("new")).contains(new CollectionInfo("new", 0, 0));
    assertThat(items("new")).isEmpty();
    assertThat(store.collections().get("new", key("a"))).isEmpty();
    assertThat(store.collections().find("unknown")).isEmpty();
  }

  @Test
  void declaringAgainChangesNothing() {
    set("a", "1");

    assertThat(store.collections().declare(STOCK)).isEqualTo(new CollectionInfo(STOCK, 1, 2));
    assertThat(items(STOCK)).containsExactly("a=1");
  }

  @Test
  void aValueIsGivenBackAlsoAfterReopening() {
    set("a", "1");
    commit(tx -> tx.put(STOCK, key("b"), Bytes.EMPTY));

    assertThat(store.collections().get(STOCK, key("a"))).contains(key("1"));
    reopen();
    assertThat(store.collections().get(STOCK, key("a"))).contains(key("1"));
    assertThat(store.collections().get(STOCK, key("b"))).contains(Bytes.EMPTY);
    assertThat(store.collections().get(STOCK, key("ab"))).isEmpty();
    assertThat(store.collections().get(STOCK, Bytes.EMPTY)).isEmpty();
  }

  @Test
  void aLaterValueTakesThePlaceOfTheOneBefore() {
    set("a", "1");
    commit(tx -> {
      tx.put(STOCK, key("a"), key("22"));
      tx.put(STOCK, key("a"), key("333"));
    });

    assertThat(items(STOCK)).containsExactly("a=333");
    assertThat(store.collections().find(STOCK)).contains(new CollectionInfo(STOCK, 1, 4));
  }

  @Test
  void aDeletedKeyIsAbsent() {
    set("a", "1");

    assertThat(statusOf(tx -> tx.delete(STOCK, key("a")))).isEqualTo(Status.APPLIED);
    assertThat(statusOf(tx -> tx.delete(STOCK, key("a")))).isEqualTo(Status.ABSENT);
    assertThat(items(STOCK)).isEmpty();
    assertThat(store.collections().find(STOCK)).contains(new CollectionInfo(STOCK, 0, 0));
  }

  @Test
  void operationsOnAKeySeeThoseBeforeThemInTheirTransaction() {
    var receipt =
        commit(tx -> {
          tx.put(STOCK, key("a"), key("1"));
          tx.delete(STOCK, key("a"));
          tx.delete(STOCK, key("a"));
          tx.put(STOCK, key("a"), key("2"));
        });

    assertThat(receipt.outcomes())
        .extracting(outcome -> outcome.status())
        .containsExactly(Status.APPLIED, Status.APPLIED, Status.ABSENT, Status.APPLIED);
    assertThat(store.collections().find(STOCK)).contains(new CollectionInfo(STOCK, 1, 2));
  }

  @Test
  void countAndBytesAreExactAlsoAfterReopening() {
    commit(
        tx -> IntStream.range(0, 100).forEach(i -> tx.put(STOCK, key("k" + (i % 37)), bytes(i))));
    commit(tx -> IntStream.range(0, 20).forEach(i -> tx.delete(STOCK, key("k" + i * 2))));

    CollectionInfo info = store.collections().find(STOCK).orElseThrow();
    Page<Item> all = store.collections().browse(STOCK, ItemRequest.first(1000));
    assertThat(info.count()).isEqualTo(all.items().size()).isEqualTo(18);
    assertThat(info.bytes())
        .isEqualTo(all.items().stream().mapToLong(i -> i.key().size() + i.value().size()).sum());
    reopen();
    assertThat(store.collections().find(STOCK)).contains(info);
  }

  @Test
  void anEffectAndTheAcknowledgementOfItsMessageHappenTogether() {
    Position order = put(ORDERS, "one apple");

    commit(tx -> {
      tx.acknowledge(order);
      tx.put(STOCK, key("apples"), key("41"));
    });

    assertThat(bodies(ORDERS)).isEmpty();
    assertThat(items(STOCK)).containsExactly("apples=41");
  }

  @Test
  void aMessageHasItsEffectOnceHoweverManyConsumeIt() {
    Position order = put(ORDERS, "one apple");
    StoreTransaction late = store.begin();
    late.put(STOCK, key("late"), key("40"));
    late.consume(order);

    commit(tx -> {
      tx.put(STOCK, key("apples"), key("41"));
      tx.consume(order);
    });

    assertThat(refusal(late::commit)).isEqualTo(MESSAGE_GONE);
    assertThat(items(STOCK)).containsExactly("apples=41");
  }

  @Test
  void aRefusedTransactionLeavesCollectionsAsTheyWere() {
    set("a", "1");

    assertThat(
            refusalOf(tx -> {
              tx.put(STOCK, key("a"), key("2"));
              tx.put(STOCK, key("b"), key("2"));
              tx.enqueue(Destination.queue("unknown"), message("refused"));
            }))
        .isEqualTo(UNKNOWN_DESTINATION);
    assertThat(items(STOCK)).containsExactly("a=1");
    assertThat(store.collections().find(STOCK)).contains(new CollectionInfo(STOCK, 1, 2));
  }

  @Test
  void itemsComeInTheOrderOfTheirUnsignedBytes() {
    List<Bytes> keys =
        List.of(raw(0), raw(0, 0), raw(0, 0xFF), raw(1), raw(0x7F), raw(0x80), raw(0xFF, 0xFF));
    commit(tx -> keys.forEach(key -> tx.put(STOCK, key, key)));

    assertThat(store.collections().browse(STOCK, ItemRequest.first(10)).items())
        .extracting(Item::key)
        .containsExactlyElementsOf(keys);
  }

  @Test
  void aPageHoldsWhatLiesBetweenItsBounds() {
    for (String key : List.of("a", "ab", "b", "ba", "c")) {
      set(key, "1");
    }

    assertThat(keys(ItemRequest.between(key("ab"), key("ba"), 10))).containsExactly("ab", "b");
    assertThat(keys(ItemRequest.between(key("b"), Bytes.EMPTY, 10)))
        .containsExactly("b", "ba", "c");
    assertThat(keys(ItemRequest.between(Bytes.EMPTY, key("b"), 10))).containsExactly("a", "ab");
    assertThat(keys(ItemRequest.between(key("c"), key("a"), 10))).isEmpty();
    assertThat(keys(ItemRequest.startingWith(key("b"), 10))).containsExactly("b", "ba");
    assertThat(keys(ItemRequest.startingWith(raw(0xFF), 10))).isEmpty();
    assertThat(keys(ItemRequest.startingWith(key("b"), 10).after(key("ba")))).isEmpty();
  }

  @Test
  void pagesTogetherHoldEveryItemOnce() {
    commit(tx -> IntStream.range(100, 150).forEach(i -> tx.put(STOCK, key("" + i), bytes(i))));

    for (ItemRequest first :
        List.of(
            ItemRequest.first(7),
            ItemRequest.first(50),
            new ItemRequest(Bytes.EMPTY, Bytes.EMPTY, 100, 300),
            new ItemRequest(Bytes.EMPTY, Bytes.EMPTY, 100, 1))) {
      assertThat(inPages(first))
          .containsExactlyElementsOf(IntStream.range(100, 150).mapToObj(i -> "" + i).toList());
    }
  }

  private List<String> inPages(ItemRequest first) {
    List<String> keys = new ArrayList<>();
    Page<Item> page = store.collections().browse(STOCK, first);
    page.items().forEach(item -> keys.add(item.key().toUtf8()));
    while (page.more()) {
      page = store.collections().browse(STOCK, first.after(key(keys.getLast())));
      page.items().forEach(item -> keys.add(item.key().toUtf8()));
    }
    return keys;
  }

  @Test
  void collectionsNeverMix() {
    store.collections().declare("stoc");
    store.collections().declare("stock.b");
    set("a", "1");
    commit(tx -> tx.put("stock.b", key("a"), key("2")));

    assertThat(store.collections().list())
        .extracting(CollectionInfo::name, CollectionInfo::count)
        .containsExactly(tuple("stoc", 0L), tuple(STOCK, 1L), tuple("stock.b", 1L));
    assertThat(items("stoc")).isEmpty();
    assertThat(items(STOCK)).containsExactly("a=1");
    assertThat(items("stock.b")).containsExactly("a=2");
  }

  @Test
  void aRemovedCollectionIsGoneAtOnceAndItsNameIsFree() {
    store.collections().declare("other");
    commit(tx -> tx.put("other", key("a"), key("kept")));
    for (int i = 0; i < 5; i++) {
      int tens = i;
      commit(
          tx -> IntStream.range(0, 900).forEach(k -> tx.put(STOCK, key(tens + "-" + k), key("v"))));
    }

    assertThat(store.collections().remove(STOCK)).isTrue();
    assertThat(store.collections().remove(STOCK)).isFalse();
    assertThat(store.collections().find(STOCK)).isEmpty();
    assertThat(refusal(() -> items(STOCK))).isEqualTo(UNKNOWN_COLLECTION);

    store.collections().declare(STOCK);
    assertThat(items(STOCK)).isEmpty();
    set("a", "new");
    reopen();
    assertThat(items(STOCK)).containsExactly("a=new");
    assertThat(items("other")).containsExactly("a=kept");
  }

  @Test
  void anUnknownCollectionIsRefused() {
    assertThat(refusalOf(tx -> tx.put("unknown", key("a"), key("1"))))
        .isEqualTo(UNKNOWN_COLLECTION);
    assertThat(refusalOf(tx -> tx.delete("unknown", key("a")))).isEqualTo(UNKNOWN_COLLECTION);
    assertThat(refusal(() -> store.collections().get("unknown", key("a"))))
        .isEqualTo(UNKNOWN_COLLECTION);
  }

  @Test
  void theLargestKeyAndValueAreTakenAndLargerOnesRefused() {
    Bytes longest = bytes(limits.maxNameBytes());
    Bytes largest = bytes(limits.maxValueBytes());

    commit(tx -> tx.put(STOCK, longest, largest));

    assertThat(store.collections().get(STOCK, longest)).contains(largest);
    assertThat(refusalOf(tx -> tx.put(STOCK, bytes(limits.maxNameBytes() + 1), largest)))
        .isEqualTo(NAME_TOO_LONG);
    assertThat(refusalOf(tx -> tx.put(STOCK, longest, bytes(limits.maxValueBytes() + 1))))
        .isEqualTo(VALUE_TOO_LARGE);
    String name = "n".repeat(limits.maxNameBytes() + 1);
    assertThat(refusal(() -> store.collections().declare(name))).isEqualTo(NAME_TOO_LONG);
  }

  @Test
  void aTransactionOfTooManyValuesIsRefusedBeforeItsCommit() {
    StoreTransaction transaction = store.begin();

    assertThat(
            refusal(() -> {
              for (int i = 0; i < 1_000_000; i++) {
                transaction.put(STOCK, key("k" + i), bytes(limits.maxValueBytes()));
              }
            }))
        .isEqualTo(TRANSACTION_TOO_LARGE);
    transaction.rollback();
  }

  @Test
  void aNameThatIsNoTextIsAMistakeOfItsCaller() {
    for (String name : List.of("", "\uD800")) {
      assertThatIllegalArgumentException().isThrownBy(() -> store.collections().declare(name));
    }
  }

  @Test
  void anEmptyKeyIsAMistakeOfItsCaller() {
    StoreTransaction transaction = store.begin();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> transaction.put(STOCK, Bytes.EMPTY, key("1")));
    assertThatIllegalArgumentException().isThrownBy(() -> transaction.delete(STOCK, Bytes.EMPTY));
    transaction.rollback();
  }

  private void set(String key, String value) {
    commit(tx -> tx.put(STOCK, key(key), key(value)));
  }

  private List<String> items(String collection) {
    return store.collections().browse(collection, ItemRequest.first(1000)).items().stream()
        .map(item -> item.key().toUtf8() + "=" + item.value().toUtf8())
        .toList();
  }

  private List<String> keys(ItemRequest request) {
    return store.collections().browse(STOCK, request).items().stream()
        .map(item -> item.key().toUtf8())
        .toList();
  }

  private static Bytes key(String text) {
    return Bytes.utf8(text);
  }

  private static Bytes raw(int... bytes) {
    byte[] raw = new byte[bytes.length];
    for (int i = 0; i < raw.length; i++) {
      raw[i] = (byte) bytes[i];
    }
    return Bytes.wrap(raw);
  }
}
