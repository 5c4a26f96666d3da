package io.levee.leveldb.tools.repair;

import static io.levee.testkit.contract.Commits.commit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.levee.engine.KeyRange;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.tools.repair.Damage.Repaired;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo.State;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.LostMessage;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.PriorityLanes;
import io.levee.store.RepairReport;
import io.levee.store.RepairReport.Entry;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import io.levee.store.Subscriptions;
import io.levee.store.topic.Compaction;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.TopicPage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One kind of damage at a time, with the exact outcome and report. */
class RepairCasesTest {

  private static final Destination ORDERS = Destination.queue("orders");
  private static final Destination NEWS = Destination.topic("news");
  private static final BranchId XID = new BranchId(7, Bytes.utf8("g"), Bytes.utf8("b"));

  private final RandomStore original = new RandomStore(Instant.parse("2026-03-01T12:00:00Z"));
  private RepairReport report;

  private void given(Consumer<LevelDbMessageStore> work) {
    try (LevelDbMessageStore store = original.open()) {
      work.accept(store);
    }
  }

  private LevelDbMessageStore repair(UnaryOperator<Damage> faults) {
    Repaired repaired = faults.apply(new Damage(original)).repair();
    assertThat(repaired.store().faults()).isEmpty();
    report = repaired.report();
    return repaired.store().open();
  }

  private static Message message(int bodyBytes) {
    return Message.of(Bytes.EMPTY, Bytes.wrap(new byte[bodyBytes]));
  }

  private static void send(MessageStore store, Destination to, int count, int bodyBytes) {
    store.declare(to, DestinationOptions.DEFAULT);
    commit(store, tx -> IntStream.range(0, count).forEach(i -> tx.enqueue(to, message(bodyBytes))));
  }

  private static List<Long> sequences(Page<StoredMessage> page) {
    return page.items().stream().map(message -> message.position().sequence()).toList();
  }

  private static List<Long> sequences(MessageStore store, Destination destination) {
    return sequences(store.browse(destination, PageRequest.first(100)));
  }

  private static List<Long> positions(TopicPage page) {
    return page.messages().stream().map(StoredTopicMessage::position).toList();
  }

  @Test
  void lostMessagesAreCountedExactlyAndTheirChunksDropped() {
    given(store -> send(store, ORDERS, 5, 3000));

    try (MessageStore store =
        repair(damage -> damage.corrupt(Keys.entry(1, 0, 2)).drop(Keys.chunk(4, 1)))) {
      assertThat(sequences(store, ORDERS)).containsExactly(1L, 3L, 5L);
    }
    assertThat(report.lines())
        .containsExactly(
            "queue://orders: 3 saved, 2 lost",
            "Lost: queue://orders at 2: its record is damaged.",
            "Lost: queue://orders at 4: its body is damaged.",
            "The full list is levee.lost.jsonl in the repaired store (2 lines).",
            "Messages in total: 3 saved, 2 lost");
  }

  @Test
  void lostKeysAreListedSinglyIfTheCountProvesThemLostAndOtherwiseAsARange() {
    given(store -> send(store, ORDERS, 9, 10));
    KeyRange block = Keys.entries(1, 0, 3, 6);
    assertThat(new Damage(original).drop(block).repair().lost())
        .allMatch(LostMessage::certain)
        .extracting(loss -> loss.sequence().orElseThrow())
        .containsExactly(3L, 4L, 5L, 6L);

    given(store -> commit(store, tx -> tx.acknowledge(new Position(1, 0, 4))));
    assertThat(new Damage(original).drop(block).repair().report().lines())
        .contains(
            "Possibly lost: queue://orders in lane 0 from 3 to 6: the records in this range are missing.");
    assertThat(
            new Damage(original)
                .drop(Keys.entries(1, 0, 8, 9))
                .drop(Keys.counters(1))
                .repair()
                .lost())
        .singleElement()
        .satisfies(loss ->
            assertThat(loss.fields())
                .containsEntry("sequence", 8L)
                .containsEntry("lastSequence", null));
  }

  @Test
  void theIdentityIndexNamesMessagesWhoseKeysAreLost() {
    given(store -> {
      store.declare(ORDERS, DestinationOptions.DEFAULT);
      for (int i = 1; i <= 6; i++) {
        Message message = message(10).withIdentity(MessageIdentity.of("till", 40 + i));
        commit(store, tx -> tx.enqueue(ORDERS, message));
      }
      commit(store, tx -> tx.acknowledge(new Position(1, 0, 3)));
    });

    assertThat(new Damage(original).drop(Keys.entries(1, 0, 2, 4)).repair().lost())
        .allMatch(LostMessage::certain)
        .extracting(loss -> loss.messageId().orElseThrow())
        .containsExactly("till:42", "till:44");
  }

  @Test
  void messagesBelowTheWatermarkDoNotComeBack() {
    given(store -> {
      send(store, ORDERS, 3, 10);
      store.purge(ORDERS);
      send(store, ORDERS, 3, 10);
      commit(store, tx -> tx.acknowledge(new Position(1, 0, 4)));
    });

    try (MessageStore store = repair(damage -> damage.undelete(Keys.family(KeyFamily.ENTRY)))) {
      assertThat(sequences(store, ORDERS)).containsExactly(5L, 6L);
    }
    assertThat(report.lossless()).isTrue();
  }

  @Test
  void aMovedMessageThatCameBackGetsItsOwnBody() throws IOException {
    Destination archive = Destination.queue("archive");
    given(store -> {
      send(store, ORDERS, 3, 3000);
      store.declare(archive, DestinationOptions.DEFAULT);
      commit(store, tx -> tx.move(new Position(1, 0, 2), archive));
    });

    try (MessageStore store = repair(damage -> damage.undelete(Keys.entries(1, 0, 2, 2)))) {
      commit(store, tx -> tx.acknowledge(new Position(1, 0, 2)));
      assertThat(store.openBody(new Position(2, 0, 1)).orElseThrow().readAllBytes()).hasSize(3000);
    }
    assertThat(report.losses())
        .extracting(Entry::name, Entry::mayRedeliver)
        .containsExactly(tuple("queue://orders", 1L));
  }

  @Test
  void aQueueWithoutNameAndCountersKeepsItsMessagesAndSkipsAhead() {
    given(store -> {
      send(store, ORDERS, 3, 10);
      commit(store, tx -> tx.acknowledge(new Position(1, 0, 3)));
    });

    Destination found = Destination.queue("lost+found-1");
    try (MessageStore store =
        repair(damage -> damage.drop(Keys.destination(ORDERS)).drop(Keys.counters(1)))) {
      send(store, found, 1, 10);
      assertThat(sequences(store, found)).containsExactly(1L, 2L, 1_000_000_000_003L);
    }
    assertThat(report.lines())
        .contains("queue://lost+found-1: 2 saved, 0 lost", "  Its name is lost.");
  }

  @Test
  void aNameIsRecoveredFromADamagedKeyOrADeadLetter() {
    Destination other = Destination.queue("other");
    given(store -> {
      send(store, ORDERS, 2, 10);
      send(store, other, 1, 10);
      store.declare(Destination.deadLetterChannel("dead"), DestinationOptions.DEFAULT);
      commit(store, tx -> tx.deadLetter(new Position(1, 0, 1), "dead", "bad"));
    });

    try (MessageStore store =
        repair(damage -> damage.drop(Keys.destination(ORDERS)).corrupt(Keys.destination(other)))) {
      assertThat(sequences(store, ORDERS)).containsExactly(2L);
      assertThat(sequences(store, other)).containsExactly(1L);
    }
  }

  @Test
  void aPlaceholderKeepsTheMessagesOfALostSubscription() {
    Bytes ann = Bytes.utf8("ann");
    given(store -> {
      store.declare(NEWS, DestinationOptions.DEFAULT);
      store.subscriptions().subscribe(NEWS, ann, Bytes.EMPTY, Subscriptions.Start.AT_FIRST);
      store
          .subscriptions()
          .subscribe(NEWS, Bytes.utf8("bob"), Bytes.EMPTY, Subscriptions.Start.AT_FIRST);
      send(store, NEWS, 2, 10);
      commit(store, tx -> tx.settle(NEWS, ann, 1));
    });

    try (LevelDbMessageStore store = repair(damage -> damage.drop(Keys.subscription(1, 2)))) {
      commit(store, tx -> tx.settle(NEWS, ann, 2));
      store.runHousekeeping();
      Bytes placeholder = Bytes.utf8("lost+found-3");
      assertThat(sequences(store.subscriptions().browse(NEWS, placeholder, PageRequest.first(9))))
          .containsExactly(1L, 2L);
    }
    assertThat(report.losses()).extracting(Entry::name).contains("lost+found-3 on topic://news");
  }

  @Test
  void aLogTopicKeepsItsPositionsAndEveryReaderPassesTheGap() {
    TopicMessage message = TopicMessage.of(Bytes.utf8("v")).withKey(Bytes.utf8("same"));
    given(store -> {
      Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL);
      for (int pack = 0; pack < 4; pack++) {
        topic.append(List.of(message, message), CommitDurability.SYNC);
      }
    });

    try (LevelDbMessageStore store =
        repair(damage -> damage.corrupt(Keys.pack(1, 4)).drop(Keys.pack(1, 8)))) {
      Topic topic = store.topics().get("events");
      assertThat(topic.append(message)).isEqualTo(9);
      assertThat(positions(topic.read(Seek.beginning(), 99))).containsExactly(1L, 2L, 5L, 6L, 9L);
      assertThat(positions(topic.readBackwards(Seek.after(9), 99)))
          .containsExactly(9L, 6L, 5L, 2L, 1L);
      ConsumerGroup group =
          topic.createGroup("g", GroupOptions.withAckDeadlineMillis(1000).holding(99));
      group.startAt(Seek.beginning());
      assertThat(group.poll(99).messages())
          .extracting(Delivery::position)
          .containsExactly(1L, 2L, 5L, 6L, 9L);

      store.topics().alter("events", TopicOptions.KEEP_ALL.compacting(Compaction.DEFAULT));
      for (int steps = 0; steps < 3; steps++) {
        store.runHousekeeping(); // a busy machine does one step in each
      }
      assertThat(positions(topic.read(Seek.beginning(), 99))).containsExactly(9L);
    }
    assertThat(report.lines())
        .startsWith(
            "log topic events: 4 saved, 4 lost",
            "  Positions 3 to 4 have no messages.",
            "  Positions 7 to 8 have no messages.");
  }

  private void givenABranchThatSendsAndAcknowledges() {
    given(store -> {
      send(store, ORDERS, 2, 10);
      StoreTransaction work = store.begin();
      work.enqueue(ORDERS, message(10));
      work.acknowledge(new Position(1, 0, 1));
      store.dtx().prepare(XID, work, "orders");
    });
  }

  @Test
  void aWholeBranchStaysInDoubt() {
    givenABranchThatSendsAndAcknowledges();

    try (MessageStore store = repair(damage -> damage.corrupt(Keys.entry(1, 0, 2)))) {
      assertThat(sequences(store, ORDERS)).isEmpty();
      assertThat(store.dtx().owner(XID)).contains("orders");
      store.dtx().commit(XID);
      assertThat(sequences(store, ORDERS)).containsExactly(3L);
    }
    assertThat(report.losses()).extracting(Entry::name).containsExactly("queue://orders");
  }

  @Test
  void theLostOperationOfABranchIsNamed() {
    givenABranchThatSendsAndAcknowledges();

    try (MessageStore store = repair(damage -> damage.corrupt(Keys.entry(1, 0, 1)))) {
      assertThat(store.dtx().find(XID).orElseThrow().state()).isEqualTo(State.PREPARED);
    }
    assertThat(report.lines())
        .containsSequence(
            "operations of XA branch 7:67:62: 1 saved, 1 lost",
            "  Operation 1 is lost: it holds message 1 of queue://orders, which is missing.",
            "  It stays in doubt, and a commit applies only the saved operations.");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMessageThatABranchNoLongerHoldsCountsAsRedelivered(boolean withoutTrace) {
    givenABranchThatSendsAndAcknowledges();

    byte[] hold = Keys.hold(1, 1);
    try (MessageStore store =
        repair(damage -> withoutTrace ? damage.drop(hold) : damage.corrupt(hold))) {
      store.dtx().commit(XID);
      assertThat(sequences(store, ORDERS)).containsExactly(1L, 2L, 3L);
    }
    assertThat(report.lines())
        .contains("  Up to 1 of the messages that it received may be delivered again.")
        .endsWith("Messages in total: 2 saved, 0 lost, up to 1 may be redelivered");
  }

  @Test
  void aBranchWithoutOperationsIsRolledBackHeuristically() {
    givenABranchThatSendsAndAcknowledges();

    try (MessageStore store =
        repair(damage -> damage.corrupt(Keys.prepared(1, 0)).corrupt(Keys.hold(1, 1)))) {
      assertThat(store.dtx().find(XID).orElseThrow().state()).isEqualTo(State.FORCED_ROLLBACK);
      assertThat(sequences(store, ORDERS)).containsExactly(1L, 2L);
    }
  }

  @Test
  void aPackOfADroppedTopicDoesNotReplaceAnIntactMessageOfTheNextTopicWithItsId() {
    List<TopicMessage> intact =
        List.of(TopicMessage.of(Bytes.utf8("a")), TopicMessage.of(Bytes.utf8("b")));
    given(store -> {
      store.topics().create("dropped", TopicOptions.KEEP_ALL);
      commit(store, tx -> tx.append("dropped", List.of(TopicMessage.of(Bytes.utf8("old")))));
      store.topics().drop("dropped");
      store.runHousekeeping();
    });
    original.clock.advance(Duration.ofSeconds(1));
    given(store -> {
      store.topics().create("next", TopicOptions.KEEP_ALL);
      commit(store, tx -> tx.append("next", intact));
    });

    try (MessageStore store =
        repair(damage ->
            damage
                .undelete(Keys.packs(1, 1, Long.MAX_VALUE))
                .undelete(Keys.family(KeyFamily.TOPIC)))) {
      assertThat(store.topics().get("next").read(Seek.beginning(), 10).messages())
          .extracting(StoredTopicMessage::message)
          .isEqualTo(intact);
    }
  }

  @Test
  void aBranchWithOnlyDamagedOperationsLeftIsReported() {
    givenABranchThatSendsAndAcknowledges();

    repair(damage ->
            damage.drop(Keys.branch(1)).corrupt(Keys.prepared(1, 0)).corrupt(Keys.hold(1, 1)))
        .close();

    assertThat(report.losses())
        .extracting(Entry::kind, Entry::lost)
        .containsExactly(tuple(RepairReport.Kind.BRANCH, 2L));
  }

  @Test
  void aBranchWithoutItsRecordCanBeCommittedUnderTheReportedXid() {
    givenABranchThatSendsAndAcknowledges();

    try (MessageStore store = repair(damage -> damage.drop(Keys.branch(1)))) {
      store.dtx().commit(BranchId.parse(report.losses().get(0).name()));
      assertThat(sequences(store, ORDERS)).containsExactly(2L, 3L);
    }
  }

  @Test
  @Tag("slow")
  void theReportIsBoundedListsLossesFirstAndEscapesNames() {
    given(store -> {
      IntStream.range(0, 2100).forEach(i -> send(store, Destination.queue("q" + i), 1, 1));
      send(store, Destination.queue("z\n"), 1, 1);
    });

    repair(damage -> damage.corrupt(Keys.entry(2101, 0, 1))).close();

    assertThat(report.entries()).hasSize(1000);
    assertThat(report.lines())
        .startsWith("queue://z\\u000a: 0 saved, 1 lost")
        .endsWith(
            "1,101 more entries are not listed.",
            "Lost: queue://z\\u000a at 1: its record is damaged.",
            "The full list is levee.lost.jsonl in the repaired store (1 line).",
            "Messages in total: 2,100 saved, 1 lost");
  }

  @ParameterizedTest
  @ValueSource(strings = {"DESTINATION", "COUNTERS", "DESTINATION COUNTERS"})
  void recordsFromBeforeThePriorityLanesHideNoMessage(String outdated) {
    given(store -> send(store, ORDERS, 1, 10));
    int before = original.writes();
    given(store -> {
      store.addPriorityLanes(ORDERS);
      commit(store, tx -> tx.enqueue(ORDERS, message(10).inLane(PriorityLanes.HIGH)));
    });

    try (MessageStore store =
        repair(damage -> {
          for (String family : outdated.split(" ", -1)) {
            damage.revert(Keys.family(KeyFamily.valueOf(family)), () -> before, "revert");
          }
          return damage;
        })) {
      assertThat(store.declare(ORDERS).messageCount()).isEqualTo(2);
      assertThat(store.workQueue(ORDERS).receive(0).orElseThrow().position().lane())
          .isEqualTo(PriorityLanes.HIGH);
    }
  }

  private static final String MARKS = "levee.jobs/queue://orders";
  private static final String JOB = "job-0123456789abcdef0123";
  private static final Bytes OWNER = Bytes.utf8("owner");

  /** Job 1 waits, job 2 is delayed, and job 3 was imported, so it has no mark. */
  private void givenJobsOfTheSpringStarter() {
    given(store -> {
      store.declare(ORDERS);
      store.collections().declare("levee.jobs");
      store.collections().declare(MARKS);
      commit(
          store,
          tx -> {
            tx.put("levee.jobs", OWNER, Bytes.utf8("me 1 app"));
            tx.enqueue(ORDERS, job(1));
            tx.enqueueAfter(ORDERS, job(2), 86_400_000);
            tx.enqueue(ORDERS, job(3));
            List.of(1, 2).forEach(number -> tx.put(MARKS, mark(number), Bytes.utf8("me")));
          });
    });
  }

  private static Message job(int number) {
    return message(10).withIdentity(MessageIdentity.of(JOB, number));
  }

  private static Bytes mark(int number) {
    return Bytes.utf8(JOB + ":" + number);
  }

  private List<Integer> markedAfter(UnaryOperator<Damage> faults) {
    try (MessageStore store = repair(faults)) {
      assertThat(store.collections().get("levee.jobs", OWNER)).isEmpty();
      return IntStream.of(1, 2, 3)
          .filter(number -> store.collections().get(MARKS, mark(number)).isPresent())
          .boxed()
          .toList();
    }
  }

  @Test
  void theSpringStarterKeepsItsOwnerIdOnlyIfNothingIsLost() {
    givenJobsOfTheSpringStarter();

    try (MessageStore store = repair(damage -> damage)) {
      assertThat(store.collections().get("levee.jobs", OWNER)).isPresent();
    }
    assertThat(markedAfter(damage -> damage.corrupt(Keys.entry(1, 0, 1)))).containsExactly(1, 2);
  }

  @Test
  void onlyAMarkThatMayBeLostIsWrittenAgain() {
    givenJobsOfTheSpringStarter();

    assertThat(markedAfter(it -> it.corrupt(Keys.item(2, mark(1))).drop(Keys.item(2, mark(2)))))
        .containsExactly(1, 2);
    assertThat(markedAfter(it -> it.corrupt(Keys.collection(2)))).containsExactly(1, 2, 3);
  }

  @Test
  void aFinishedJobThatComesBackGetsItsMarkBack() {
    givenJobsOfTheSpringStarter();
    int before = original.writes();
    given(store ->
        commit(
            store,
            tx -> {
              tx.acknowledge(new Position(1, 0, 1));
              tx.delete(MARKS, mark(1));
            }));

    UnaryOperator<Damage> comesBack =
        damage ->
            damage
                .undelete(Keys.entries(1, 0, 1, 1))
                .undelete(Keys.family(KeyFamily.IDENTITY))
                .revert(Keys.family(KeyFamily.COUNTERS), () -> before, "revert");
    assertThat(markedAfter(comesBack)).containsExactly(1, 2);
  }

  @Test
  void aNewerFormatIsRefused() {
    given(store -> {});
    Damage damage = new Damage(original);
    byte[] key = Keys.store(FormatRecord.NAME);
    FormatRecord newer = new FormatRecord(FormatRecord.VERSION + 1, new UUID(1, 1), 0);
    damage.records.put(Bytes.wrap(key), Bytes.wrap(newer.toBytes(key)));

    assertThatThrownBy(damage::repair).hasMessageContaining("Upgrade Levee");
  }
}
