package io.levee.testkit.contract.logtopic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.topic.Compaction;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.Deliveries;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.NamedReader;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicInfo;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.TopicPage;
import io.levee.store.topic.TopicSubscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Topics that keep the newest message of each key. */
public abstract class CompactionContract extends LogContractCase {

  private static final String PRICES = "prices";
  private static final Compaction AT_ONCE = Compaction.DEFAULT;
  private static final Compaction AFTER_A_SECOND = AT_ONCE.laggingMillis(1000);
  private static final TopicOptions NEWEST = TopicOptions.KEEP_ALL.compacting(AT_ONCE);

  private static Bytes key(String key) {
    return Bytes.utf8(key);
  }

  /** What {@code tea 3} says: of a key a value, or no value. */
  private static TopicMessage price(String text) {
    String[] words = text.split(" ", 2);
    return words.length == 1
        ? TopicMessage.tombstone(key(words[0]))
        : event(words[1]).withKey(key(words[0]));
  }

  private static long say(Topic topic, String... prices) {
    List<TopicMessage> messages = Arrays.stream(prices).map(CompactionContract::price).toList();
    return topic.append(messages, CommitDurability.SYNC).last();
  }

  private Topic create(TopicOptions options) {
    return store.topics().create(PRICES, options);
  }

  private static void awaitAll(Topic topic, String... messages) {
    eventually().untilAsserted(() -> assertHolds(topic, messages));
  }

  /** Gives compaction time to run first, for messages that it must not remove yet. */
  private static void awaitKept(Topic topic, String... messages) {
    await().untilAsserted(() -> assertHolds(topic, messages));
  }

  /** A read can miss a compacted message before the topic's counters have changed. */
  private static void assertHolds(Topic topic, String... messages) {
    assertThat(all(topic)).containsExactly(messages);
    assertThat(topic.info().count()).isEqualTo(messages.length);
  }

  private static Optional<String> newest(Topic topic, String key) {
    return topic.findNewest(key(key)).map(LogContractCase::text);
  }

  @Test
  void ofEachKeyTheNewestMessageStaysWhereItIs() {
    Topic prices = create(NEWEST);
    say(prices, "tea 1", "milk 2", "tea 3");
    append(prices, "about nothing");
    say(prices, "milk 50");
    say(prices, "tea 60", "tea 7");

    awaitAll(prices, "4 about nothing", "5 50", "7 7");
    TopicInfo info = prices.info();
    assertThat(List.of(info.first(), info.last(), info.count())).containsExactly(4L, 7L, 3L);
    assertThat(info.bytes()).isEqualTo("about nothing".length() + "milk50tea7".length());
    assertThat(prices.find(6)).isEmpty();
    assertThat(prices.read(Seek.after(0), 9).lapsed()).isZero();
    reopen();
    assertThat(say(store.topics().get(PRICES), "tea 8")).isEqualTo(8);
    awaitAll(store.topics().get(PRICES), "4 about nothing", "5 50", "8 8");
  }

  @Test
  void whoIsNotFurtherBehindThanTheLagSeesEveryMessage() {
    Topic prices = create(TopicOptions.KEEP_ALL.compacting(AFTER_A_SECOND));
    say(prices, "tea 1");
    advance(999);
    say(prices, "tea 2", "milk 1");
    advance(999);
    say(prices, "tea 3");
    assertThat(all(prices)).hasSize(4);

    advance(1);
    awaitKept(prices, "2 2", "3 1", "4 3");
    advance(999);
    awaitAll(prices, "3 1", "4 3");
  }

  @Test
  void aDueMessageCountsAgainstRetentionBeforeCompactionMakesRoom() {
    Topic prices =
        create(
            TopicOptions.KEEP_ALL
                .retainingMessages(2)
                .compacting(AT_ONCE.keepingTombstonesMillis(0)));
    say(prices, "tea 1");
    store.transact(tx -> {
      tx.appendAt(PRICES, price("rice 3"), clock.millis());
      return tx.append(PRICES, price("milk"));
    });
    awaitAll(prices, "3 3");
  }

  @Test
  void aTombstoneGoesAfterTheMessagesOfItsKey() {
    Topic prices = create(TopicOptions.KEEP_ALL.compacting(AT_ONCE.keepingTombstonesMillis(1000)));
    say(prices, "tea 1", "milk 2", "tea");
    awaitAll(prices, "2 2", "3 ");
    assertThat(prices.findNewest(key("tea")).orElseThrow().message().isTombstone()).isTrue();
    advance(999);
    say(prices, "rice 3");
    awaitKept(prices, "2 2", "3 ", "4 3");

    advance(1);
    awaitAll(prices, "2 2", "4 3");
    assertThat(prices.findNewest(key("tea"))).isEmpty();
    say(prices, "tea 5", "milk");
    awaitKept(prices, "4 3", "5 5", "6 ");
    say(prices, "milk 7");
    awaitAll(prices, "4 3", "5 5", "7 7");
    clock.advance(Duration.ofSeconds(9));
    reopen();
    assertThat(all(store.topics().get(PRICES))).containsExactly("4 3", "5 5", "7 7");
  }

  @Test
  void theNewestOfAKeyIsFoundWhateverCompactionHasDone() {
    Topic prices = create(TopicOptions.KEEP_ALL.compacting(AFTER_A_SECOND));
    say(prices, "tea 1", "milk 1", "tea 2");
    assertThat(newest(prices, "tea")).contains("3 2");
    assertThat(newest(prices, "milk")).contains("2 1");
    assertThat(newest(prices, "te")).isEmpty();
    assertThat(newest(prices, "")).isEmpty();

    clock.advance(Duration.ofSeconds(1));
    awaitAll(prices, "2 1", "3 2");
    say(prices, "milk 3");
    assertThat(newest(prices, "tea")).contains("3 2");
    assertThat(newest(prices, "milk")).contains("4 3");
    prices.removeBefore(4);
    assertThat(newest(prices, "tea")).isEmpty();
    assertThat(newest(prices, "milk")).contains("4 3");
  }

  @Test
  void everyTopicFindsTheNewestOfAKey() {
    say(events, "tea 1", "milk 1", "tea 2");
    append(events, "x".repeat(100));
    assertThat(newest(events, "tea")).contains("3 2");
    assertThat(newest(events, "milk")).contains("2 1");
    assertThat(newest(events, "rice")).isEmpty();
    events.removeBefore(3);
    assertThat(newest(events, "milk")).isEmpty();
  }

  @Test
  void whatATopicHadBeforeItsCompactionIsCompactedAndStaysWhenItEnds() {
    for (int i = 0; i < 300; i++) {
      events.append(
          List.of(price("tea " + i), price("k" + i % 7 + " " + i)), CommitDurability.BUFFERED);
    }
    store.topics().alter(EVENTS, TopicOptions.KEEP_ALL.compacting(AFTER_A_SECOND));
    assertThat(newest(events, "k3")).contains("596 297");
    assertThat(newest(events, "tea")).contains("599 299");
    say(events, "k3 new");
    assertThat(newest(events, "k3")).contains("601 new");
    assertThat(events.info().count()).isEqualTo(601);

    clock.advance(Duration.ofSeconds(1));
    eventually().untilAsserted(() -> assertThat(events.info().count()).isEqualTo(8));
    assertThat(newest(events, "k2")).contains("594 296");

    store.topics().alter(EVENTS, events.info().options().notCompacting());
    say(events, "tea a", "tea b");
    clock.advance(Duration.ofSeconds(9));
    reopenWithEvents();
    assertThat(all(events)).hasSize(10).endsWith("601 new", "602 a", "603 b");
    assertThat(newest(events, "tea")).contains("603 b");
    assertThat(newest(events, "k2")).contains("594 296");
    store.topics().alter(EVENTS, NEWEST);
    eventually().untilAsserted(() -> assertThat(events.info().count()).isEqualTo(8));
    assertThat(newest(events, "tea")).contains("603 b");
  }

  /** Positions 3, 5, 6 and 9 of 10 are left. */
  private Topic createWithGaps() {
    Topic prices = create(NEWEST.compacting(AT_ONCE.keepingTombstonesMillis(0)));
    say(prices, "tea 1", "milk 2", "rice 3", "milk 4", "salt 5", "milk 6");
    say(prices, "tea 7", "tea 8", "tea 9", "none");
    awaitAll(prices, "3 3", "5 5", "6 6", "9 9");
    return prices;
  }

  @Test
  void everyPlaceIsFoundAmongMessagesThatAreGone() {
    Topic prices = createWithGaps();

    assertThat(text(prices.read(Seek.after(3), 1))).containsExactly("5 5");
    assertThat(text(prices.read(Seek.after(7), 9))).containsExactly("9 9");
    assertThat(prices.read(Seek.after(5), 9).next()).isEqualTo(Seek.after(10));
    assertThat(text(prices.read(Seek.fromBeginning(2), 9))).containsExactly("6 6", "9 9");
    assertThat(text(prices.read(Seek.fromBeginning(5), 9))).isEmpty();
    assertThat(text(prices.read(Seek.fromEnd(2), 9))).containsExactly("6 6", "9 9");
    assertThat(text(prices.read(Seek.fromEnd(5), 9))).hasSize(4);
    assertThat(text(prices.readBackwards(Seek.end(), 9)))
        .containsExactly("9 9", "6 6", "5 5", "3 3");
    TopicPage page = prices.readBackwards(Seek.after(8), 2);
    assertThat(text(page)).containsExactly("6 6", "5 5");
    assertThat(text(prices.readBackwards(page.next(), 9))).containsExactly("3 3");
    assertThat(text(prices.readBackwards(Seek.after(2), 9))).isEmpty();
  }

  @Test
  void readersPassOverWhatIsGone() {
    Topic prices = createWithGaps();
    NamedReader reader = prices.reader(BILLING);
    assertThat(text(reader.read(1))).containsExactly("3 3");
    reader.seek(Seek.after(6));
    TopicPage page = reader.read(9);
    assertThat(text(page)).containsExactly("9 9");
    assertThat(page.lapsed()).isZero();
    assertThat(reader.position()).isEqualTo(10);
    assertThat(prices.info().readers().get(0).lag()).isZero();
  }

  @Test
  void aGroupHandsOutWhatIsThere() {
    Topic prices = createWithGaps();
    ConsumerGroup group =
        prices.createGroup("g", GroupOptions.withAckDeadlineMillis(1000).holding(9));
    Deliveries some = group.poll(3);
    assertThat(some.lapsed()).isZero();
    assertThat(some.messages()).extracting(Delivery::position).containsExactly(3L, 5L, 6L);
    assertThat(group.poll(9).messages()).extracting(Delivery::position).containsExactly(9L);
    assertThat(group.info().position()).isEqualTo(10);
    group.acknowledge(List.of(3L, 5L, 9L));

    say(prices, "milk 11");
    awaitAll(prices, "3 3", "5 5", "9 9", "11 11");
    clock.advance(Duration.ofSeconds(1));
    Deliveries again = group.poll(9);
    assertThat(again.messages()).extracting(Delivery::position).containsExactly(11L);
    assertThat(again.lapsed()).isZero();
    assertThat(group.info().inFlight()).isEqualTo(1);
  }

  @Test
  void theOldestGoWhenACompactedTopicHoldsTooMany() {
    Topic prices = create(NEWEST.retainingMessages(3).retainingBytes(30));
    say(prices, "a 1", "b 2");
    say(prices, "a 3");
    awaitAll(prices, "2 2", "3 3");
    say(prices, "a 4");
    awaitAll(prices, "2 2", "4 4");
    say(prices, "c 5");
    assertThat(prices.info().count()).isEqualTo(3);
    say(prices, "d 6");
    assertThat(all(prices)).containsExactly("4 4", "5 5", "6 6");
    assertThat(prices.info().first()).isEqualTo(4);
    assertThat(prices.read(Seek.after(0), 9).lapsed()).isEqualTo(1);
    assertThat(prices.read(Seek.after(2), 9).lapsed()).isZero();

    say(prices, "e " + "x".repeat(26));
    assertThat(all(prices)).hasSize(2).startsWith("6 6");
    assertThat(prices.info().bytes()).isEqualTo(29);
    assertThat(prices.read(Seek.after(0), 9).lapsed()).isEqualTo(3);
  }

  @Test
  void whatIsBeyondItsTimeGoesFromACompactedTopic() {
    Topic prices = create(NEWEST.retainingMillis(1000));
    say(prices, "a 1", "b 2", "a 3");
    awaitAll(prices, "2 2", "3 3");
    advance(500);
    say(prices, "c 4", "a 5");
    awaitAll(prices, "2 2", "4 4", "5 5");

    advance(500);
    assertThat(all(prices)).containsExactly("4 4", "5 5");
    assertThat(prices.read(Seek.after(0), 9).lapsed()).isEqualTo(1);
    assertThat(newest(prices, "b")).isEmpty();
    eventually().untilAsserted(() -> assertThat(prices.info().count()).isEqualTo(2));
    assertThat(prices.info().bytes()).isEqualTo(4);
    assertThat(prices.read(Seek.after(0), 9).lapsed()).isEqualTo(1);
  }

  @Test
  void allBeforeAPositionIsRemovedFromACompactedTopic() {
    Topic prices = createWithGaps();
    assertThat(prices.removeBefore(3)).isZero();
    assertThat(prices.removeBefore(6)).isEqualTo(2);
    assertThat(prices.info().count()).isEqualTo(2);
    assertThat(prices.info().bytes()).isEqualTo("milk6tea9".length());
    assertThat(prices.removeBefore(11)).isEqualTo(2);
    assertThat(prices.info().first()).isEqualTo(11);
    assertThat(prices.info().bytes()).isZero();
    say(prices, "tea 11");
    assertThat(all(prices)).containsExactly("11 11");
  }

  @Test
  void whatNamedAReplacedMessageIsFreeAndItsRepetitionsStayOut() {
    Topic prices = create(NEWEST.deduplicatingMillis(1000));
    prices.append(price("tea 1").withIdentity("evt").withDeduplicationKey(key("d")));
    say(prices, "tea 2");
    awaitAll(prices, "2 2");

    assertThat(prices.find("evt")).isEmpty();
    assertThat(prices.append(price("tea 3").withIdentity("evt"))).isEqualTo(3);
    assertThat(prices.append(price("tea 4").withDeduplicationKey(key("d")))).isEqualTo(1);
    clock.advance(Duration.ofSeconds(1));
    assertThat(prices.append(price("tea 4").withDeduplicationKey(key("d")))).isEqualTo(4);
    awaitAll(prices, "4 4");
    assertThat(store.topics().drop(PRICES)).isTrue();
    Topic other = create(NEWEST.deduplicatingMillis(1000));
    reopen();
    assertThat(other.name()).isEqualTo(PRICES);
    assertThat(store.topics().get(PRICES).append(price("tea 1").withDeduplicationKey(key("d"))))
        .isEqualTo(1);
  }

  @Test
  void whatABranchAppendsReplacesWhatWasThereAtItsCommit() {
    Topic prices = create(NEWEST);
    say(prices, "tea 1", "milk 1");
    BranchId branch = new BranchId(1, key("g"), key("b"));
    prepare(branch, tx -> tx.append(PRICES, List.of(price("tea 2"), price("tea 3"))));
    reopen();
    Topic again = store.topics().get(PRICES);
    say(again, "milk 2");
    awaitKept(again, "1 1", "3 2");
    assertThat(newest(again, "tea")).contains("1 1");

    store.dtx().commit(branch);
    assertThat(newest(again, "tea")).contains("5 3");
    awaitAll(again, "3 2", "5 3");
  }

  @Test
  void whoFollowsACompactedTopicIsGivenWhatComes() throws Exception {
    Topic prices = createWithGaps();
    List<String> given = new ArrayList<>();
    TopicSubscription tail = prices.subscribe(Seek.beginning(), page -> add(page, given));

    eventually().untilAsserted(() -> assertThat(copy(given)).hasSize(4));
    say(prices, "tea 11");
    eventually().untilAsserted(() -> assertThat(copy(given)).hasSize(5).endsWith("11 11"));
    tail.close();
  }

  private static void add(TopicPage page, List<String> given) {
    synchronized (given) {
      given.addAll(text(page));
    }
  }

  private static List<String> copy(List<String> given) {
    synchronized (given) {
      return List.copyOf(given);
    }
  }

  @Test
  void countsAreExactHoweverManyAppendWhileATopicIsCompacted() {
    Topic prices = create(NEWEST.retainingMessages(60).retainingBytes(400));

    IntStream.range(0, 3000)
        .parallel()
        .forEach(i -> {
          TopicMessage message = price("k" + i % 90 + " " + "v".repeat(i % 11));
          prices.append(List.of(message, event("")), CommitDurability.BUFFERED);
          TopicInfo info = prices.info();
          assertThat(info.count()).isBetween(1L, 60L);
          assertThat(info.bytes()).isBetween(0L, 400L);
        });

    eventually()
        .untilAsserted(() -> {
          TopicPage held = prices.read(Seek.beginning(), 1000);
          long bytes = held.messages().stream().mapToLong(m -> m.message().size()).sum();
          TopicInfo info = prices.info();
          assertThat(info.count()).isEqualTo(held.messages().size());
          assertThat(info.bytes()).isEqualTo(bytes);
          assertThat(info.first()).isEqualTo(held.messages().get(0).position());
        });
    assertThat(prices.info().last()).isEqualTo(6000);
  }

  @Test
  void thousandsOfMessagesLeaveTheNewestOfEachKey() {
    Topic prices = create(NEWEST);
    for (int i = 0; i < 3000; i += 50) {
      String[] many = new String[50];
      for (int j = 0; j < many.length; j++) {
        many[j] = "k" + (i + j) % 700 + " " + (i + j);
      }
      say(prices, many);
    }
    eventually().untilAsserted(() -> assertThat(prices.info().count()).isEqualTo(700));
    assertThat(prices.info().first()).isEqualTo(2301);
    assertThat(newest(prices, "k0")).contains("2801 2800");
    assertThat(newest(prices, "k699")).contains("2800 2799");
    assertThat(text(prices.read(Seek.fromEnd(650), 1))).containsExactly("2351 2350");
  }
}
