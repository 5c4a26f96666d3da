package io.levee.cli.archive;

import static io.levee.Commands.exitWith;
import static io.levee.Commands.succeed;
import static io.levee.cli.archive.ArchivedStoreCase.json;
import static io.levee.cli.archive.Archiving.archivingTo;
import static io.levee.cli.archive.Archiving.awaitArchived;
import static io.levee.cli.archive.Archiving.drain;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.BrokerSetups;
import io.levee.Segments;
import io.levee.cli.console.Exit;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.key.Keys;
import io.levee.store.Destination;
import io.levee.store.Position;
import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Store;
import jakarta.jms.Connection;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups and bases of a broker's store whose second of three messages is damaged on disk. */
@Tag("slow")
final class SkippedMessageBackupTest {

  @TempDir private Path root;
  private final List<String> ids = new ArrayList<>();

  /** The larger body is stored in chunks, and its message moves to the dead-letter channel. */
  @ParameterizedTest
  @ValueSource(ints = {1_000, 400_000})
  void aSkippedMessageIsLeftOutAndListed(int bodyChars) throws Exception {
    Path live = root.resolve("live");
    Path backup = root.resolve("backup");
    Path archive = root.resolve("archive");
    String key = sendAndDamage(live, bodyChars);
    exitWith(Exit.BAD, "backup", live, backup);

    succeed("skip", live, key);

    assertListed(succeed("backup", live, backup).err());
    assertListed(succeed("backup", live, backup).err()); // copies nothing
    assertListed(succeed("backup", "--verify", backup).err());
    assertListed(succeed("check", backup).err());
    exitWith(Exit.BAD, "check", live);
    assertRestoresTheOthers(backup);
    try (TestBroker broker = archivingTo(archive, live).start()) {
      assertListed(succeed("backup", live, root.resolve("online")).err());
      awaitArchived(broker);
    }
    succeed("check", root.resolve("online"));
    succeed("backup", "--verify", archive);
    assertThat(json("browse", archive, "orders").get("messages")).hasSize(2);
    assertRestoresTheOthers(archive);
  }

  private String sendAndDamage(Path live, int bodyChars) throws Exception {
    try (TestBroker broker = BrokerSetups.forCommands(Store.LEVEE, live).start();
        Connection connection = broker.connect("")) {
      Session session = connection.createSession();
      MessageProducer producer = session.createProducer(session.createQueue("orders"));
      for (String text : List.of("first", "VICTIM", "third")) {
        String padding = "x".repeat(bodyChars / 2);
        Message message = session.createTextMessage(padding + text + padding);
        producer.send(message);
        ids.add(message.getJMSMessageID());
      }
    }
    String key;
    try (var store =
        LevelDbMessageStore.openReadOnly(live.resolve("store"), StoreOptions.DEFAULT)) {
      int queue = store.find(Destination.queue("orders")).orElseThrow().id();
      key =
          IntStream.range(0, 10)
              .mapToObj(lane -> new Position(queue, lane, 2))
              .filter(position -> store.read(position).isPresent())
              .map(position -> HexFormat.of().formatHex(Keys.entry(position)))
              .findFirst()
              .orElseThrow();
    }
    assertThat(Segments.overwrite(live.resolve("store"), "VICTIM", 'y')).isOne();
    return key;
  }

  private void assertListed(List<String> lines) {
    assertThat(lines)
        .filteredOn(line -> line.contains("Left out"))
        .singleElement()
        .asString()
        .contains(ids.get(1));
  }

  private void assertRestoresTheOthers(Path source) throws Exception {
    Path restored = root.resolve("from-" + source.getFileName());
    List<String> warnings = succeed("restore", source, restored).err();
    assertListed(warnings);
    assertThat(warnings).hasSize(1);
    succeed("check", restored);
    assertThat(json("stats", restored).get("messageCount").asInt()).isEqualTo(2);
    assertThat(restored.resolve("store/levee.damaged.1")).doesNotExist();
    try (TestBroker broker =
        archivingTo(root.resolve("other-" + source.getFileName()), restored).start()) {
      assertThat(drain(broker, "orders"))
          .extracting(Message::getJMSMessageID)
          .containsExactly(ids.get(0), ids.get(2));
    }
  }
}
