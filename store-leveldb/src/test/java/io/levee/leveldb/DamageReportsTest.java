package io.levee.leveldb;

import static io.levee.testkit.contract.Commits.commit;
import static io.levee.testkit.contract.Commits.prepare;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.engine.Engine;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.LostMessage;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.NameResolver;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.ProgressListener;
import io.levee.store.RepairReport;
import io.levee.store.StoreTransaction;
import io.levee.store.Subscriptions.Start;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A read, a check and a repair all name the message whose bytes in a segment are damaged. */
class DamageReportsTest {

  private static final StoreOptions OPTIONS = StoreOptions.DEFAULT.withDiskReserveBytes(0);
  private static final Destination ORDERS = Destination.queue("orders");
  private static final Destination NEWS = Destination.topic("news \"\\\n");
  private static final Destination DEAD = Destination.deadLetterChannel("dead");
  private static final BranchId XID = new BranchId(7, Bytes.utf8("g"), Bytes.utf8("b"));
  private static final long DUE = 4_000_000_000_000L;
  private static final int LARGE = 300_000;

  @TempDir private Path temp;
  private Path source;

  @BeforeEach
  void fill() {
    source = temp.resolve("source");
    try (MessageStore store = LevelDbMessageStore.open(source, OPTIONS)) {
      store.declare(ORDERS, DestinationOptions.DEFAULT.withLanes(2));
      store.declare(NEWS, DestinationOptions.DEFAULT);
      store.declare(DEAD, DestinationOptions.DEFAULT);
      store.subscriptions().subscribe(NEWS, Bytes.utf8("audit"), Bytes.EMPTY, Start.AT_FIRST);
      store.collections().declare("stock");
      StoreTransaction sends = store.begin();
      for (int i = 1; i <= 30; i++) {
        sends.enqueue(ORDERS, message("order", i, i == 30 ? LARGE : 1000).inLane(1));
      }
      sends.enqueue(NEWS, message("news", 1, 1000));
      sends.enqueue(NEWS, message("news", 2, 1000));
      sends.put("stock", Bytes.utf8("tea"), body("item", 1000));
      sends.commit();
      commit(store, tx -> tx.deadLetter(new Position(1, 1, 29), DEAD.name(), "poison"));

      Topic clicks = store.topics().create("clicks", TopicOptions.KEEP_ALL);
      clicks.append(TopicMessage.of(body("click1", 1000)));
      commit(
          store,
          tx ->
              tx.append(
                  "clicks",
                  List.of(
                      TopicMessage.of(body("click2", 1000)).withIdentity("c2"),
                      TopicMessage.of(body("click3", 1000)))));
      clicks.append(TopicMessage.of(body("click4", 1000)));
      clicks.appendAt(TopicMessage.of(body("later", 1000)).withIdentity("reminder"), DUE);

      prepare(store, XID, tx -> tx.enqueue(ORDERS, message("xa", 1, 1000)));
    }
  }

  private static Message message(String producer, int number, int bytes) {
    return Message.of(Bytes.EMPTY, body(producer + number, bytes))
        .withIdentity(MessageIdentity.of(producer, 100 + number));
  }

  private static Bytes body(String name, int bytes) {
    return Bytes.utf8("<" + name + ">" + "x".repeat(bytes));
  }

  /** Overwrites 16 bytes of the newest copy of each body. */
  static void damage(Path store, String... names) throws IOException {
    Path segment = NumberedFiles.in(store, NumberedFiles.SEGMENT).firstEntry().getValue();
    byte[] content = Files.readAllBytes(segment);
    String text = new String(content, ISO_8859_1);
    for (String name : names) {
      int at = text.lastIndexOf("<" + name + ">");
      assertThat(at).as(name).isPositive();
      Arrays.fill(content, at + 100, at + 116, (byte) '!');
    }
    Files.write(segment, content);
  }

  private List<String> faults() {
    try (Engine engine = LevelDbEngine.openExisting(source, EngineOptions.defaults()).engine()) {
      return StoreCheck.faults(engine);
    }
  }

  private RepairReport repair(Path from, String to) {
    return StoreRepair.repair(
        from, temp.resolve(to), OPTIONS, NameResolver.NONE, ProgressListener.NONE);
  }

  @Test
  void everyKindOfMessageIsNamed() throws IOException {
    damage(source, "order5", "order29", "order30", "news1", "item", "click2", "later", "xa1");
    String order = "message 1/5 of queue://orders (id order:105)";
    String large = "message 1/30 of queue://orders (id order:130)";
    String letter = "message 1 of dlc://dead (id order:129)";
    String news = "message 1 of topic://news \"\\\\u000a (id news:101)";
    String item = "item 746561 of collection stock";
    String clicks = "messages 2 to 3 of log://clicks";
    String delayed = "of log://clicks (id reminder)";

    assertThat(String.join("\n", faults()))
        .contains(order, "chunk 0 of " + large, letter, news, item, clicks, delayed)
        .contains("the message to queue://orders (id xa:101) in operation 0 of XA branch " + XID)
        .contains("lane 1 of queue://orders records 29 messages");

    try (MessageStore store = LevelDbMessageStore.open(source, OPTIONS)) {
      Topic topic = store.topics().get("clicks");
      assertThatThrownBy(() -> store.browse(ORDERS, PageRequest.after(4, 9).inLane(1)))
          .hasMessageStartingWith("CORRUPT: Cannot read " + order + ": ")
          .hasMessageContaining("segment-");
      assertThatThrownBy(() -> store.read(new Position(1, 1, 5))).hasMessageContaining(order);
      assertThatThrownBy(() -> store.openBody(new Position(1, 1, 30)).orElseThrow().read())
          .hasMessageContaining(large);
      assertThatThrownBy(() -> store.browse(DEAD, PageRequest.first(9)))
          .hasMessageContaining(letter);
      assertThatThrownBy(() -> store.browse(NEWS, PageRequest.first(9))).hasMessageContaining(news);
      assertThatThrownBy(() -> store.collections().get("stock", Bytes.utf8("tea")))
          .hasMessageContaining(item);
      assertThatThrownBy(() -> topic.read(Seek.after(1), 9)).hasMessageContaining(clicks);
      StoreTransaction ack = store.begin();
      ack.acknowledge(new Position(1, 1, 5));
      assertThatThrownBy(ack::commit).hasMessageContaining(order);
      assertThatThrownBy(() -> topic.delayed(9)).hasMessageContaining(delayed);
    }

    RepairReport report = repair(source, "repaired");

    assertThat(report.firstLost())
        .allMatch(LostMessage::certain)
        .extracting(loss ->
            loss.destination().orElseThrow()
                + " "
                + loss.messageId().orElse("at " + loss.position().orElseThrow()))
        .containsExactlyInAnyOrder(
            "queue://orders order:105",
            "queue://orders order:130",
            "dlc://dead order:129",
            NEWS + " news:101",
            "stock at 746561",
            "clicks c2",
            "clicks at 3",
            "clicks reminder",
            XID + " xa:101");
    assertThat(Files.readAllLines(temp.resolve("repaired/levee.lost.jsonl")))
        .hasSize(9)
        .contains(
            """
            {"kind":"DESTINATION","destination":"topic://news \\"\\\\\\u000a","lane":0,"sequence":1,\
            "position":"1","messageId":"news:101","certain":true,"reason":"its record is damaged"}\
            """);
  }

  @Test
  void anIdIsNotGuessedIfNoMessageOfItsProducerSurvives() throws IOException {
    damage(source, "news1", "news2");

    assertThat(faults()).noneMatch(fault -> fault.contains("(id "));
    assertThat(repair(source, "repaired").firstLost())
        .allMatch(loss -> loss.messageId().isEmpty())
        .extracting(loss -> loss.sequence().orElseThrow())
        .containsExactly(1L, 2L);
  }

  @Test
  void aRepairInPlaceKeepsTheEarlierListBesideItsOwn() throws IOException {
    InPlaceRepair repair = new InPlaceRepair(source);
    for (String name : List.of("order1", "order2")) {
      damage(source, name);
      repair.writeCopy(OPTIONS, NameResolver.NONE, ProgressListener.NONE);
      repair.install();
    }

    assertThat(source.resolve("levee.lost.1.jsonl"))
        .content()
        .hasLineCount(1)
        .contains("order:101");
    assertThat(source.resolve("levee.lost.jsonl")).content().hasLineCount(1).contains("order:102");
  }

  @Test
  void theFileHasAllLossesAndOutlivesLaterRepairs() throws IOException {
    damage(
        source,
        Stream.iterate(1, i -> i <= 25, i -> i + 1).map(i -> "order" + i).toArray(String[]::new));
    RepairReport report = repair(source, "first");
    List<String> first = Files.readAllLines(temp.resolve("first/levee.lost.jsonl"));
    assertThat(first).hasSize(25).last().asString().contains("\"messageId\":\"order:125\"");
    assertThat(report.lostLines()).isEqualTo(25);
    assertThat(report.firstLost()).hasSize(10);
    assertThat(String.join("\n", faults()))
        .contains("message 1/25 of queue://orders (id order:125)");

    damage(temp.resolve("first"), "order26");
    repair(temp.resolve("first"), "second");
    RepairReport third = repair(temp.resolve("second"), "third");

    assertThat(third.lossless()).isTrue();
    assertThat(third.lines())
        .contains("The losses of an earlier repair are listed in levee.lost.2.jsonl.");
    assertThat(temp.resolve("third/levee.lost.jsonl")).doesNotExist();
    assertThat(Files.readAllLines(temp.resolve("third/levee.lost.1.jsonl"))).isEqualTo(first);
    assertThat(temp.resolve("third/levee.lost.2.jsonl"))
        .content()
        .hasLineCount(1)
        .contains("order:126");
  }
}
