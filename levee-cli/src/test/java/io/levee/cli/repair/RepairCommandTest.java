package io.levee.cli.repair;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RepairCommandTest {

  private static final StoreOptions OPTIONS = StoreOptions.DEFAULT.withDiskReserveBytes(0);
  private static final Path MANUAL = Path.of("../docs/operate/repair.md");

  @TempDir private Path work;
  private Path data;
  private Path store;
  private Path repaired;

  @BeforeEach
  void storeMessagesAsABrokerWould() throws IOException {
    data = work.resolve("levee-data");
    store = data.resolve("store");
    repaired = work.resolve("levee-repaired");
    try (MessageStore opened = LevelDbMessageStore.open(store, OPTIONS)) {
      for (String name : List.of("invoices", "orders")) {
        opened.declare(Destination.queue(name));
        StoreTransaction sends = opened.begin();
        for (int number = 0; number < 100; number++) {
          byte[] body = new byte[1000];
          new Random(number).nextBytes(body);
          sends.enqueue(Destination.queue(name), Message.of(Bytes.EMPTY, Bytes.wrap(body)));
        }
        sends.commit();
      }
    }
    Files.writeString(data.resolve("broker"), "shop\n");
  }

  @Test
  void aLostManifestCostsNothingAndTheSourceStaysAsItIs() throws IOException {
    Files.delete(store.resolve(Files.readString(store.resolve("CURRENT")).strip()));
    assertThat(Levee.run("check", data).text()).contains("levee repair");
    Map<Path, ByteBuffer> before = files(data);

    Levee.Result result = Levee.run("repair", data, "--to", repaired).assertDone();

    assertThat(result.text()).contains("MANIFEST", "200 saved, 0 lost", "Nothing is lost.");
    assertThat(files(data)).isEqualTo(before);
    assertThat(repaired.resolve("broker")).hasContent("shop");
    assertThat(repaired.resolve("store/CURRENT")).exists();
    Levee.run("check", repaired).assertDone();
  }

  @Test
  void lossesAreReportedAsInTheManual() throws IOException {
    zeroBlockOfOrders();

    Levee.Result result = Levee.run("repair", data, "--to", repaired);

    assertThat(result.status()).as("%s", result).isEqualTo(Exit.BAD);
    assertThat(Files.readString(MANUAL)).contains(result.text().replace(work + "/", ""));
    Levee.run("check", repaired).assertDone();
  }

  @Test
  void theManualNamesEveryJsonField() throws IOException {
    zeroBlockOfOrders();

    JsonNode json = Levee.run("repair", store, "--to", repaired, "--json").json();

    assertThat(json.get("lossless").asBoolean()).isFalse();
    assertThat(json.get("saved").asInt() + json.get("lost").asInt()).isEqualTo(200);
    assertThat(json.at("/entries/0/name").asText()).contains("orders");
    assertThat(repaired.resolve("CURRENT")).exists();
    String manual = Files.readString(Path.of("json-output.md")).split("\n## repair\n", -1)[1];
    for (JsonNode object : List.of(json, json.at("/entries/0"))) {
      object.fieldNames().forEachRemaining(name -> assertThat(manual).contains("`" + name + "`"));
    }
  }

  @Test
  void badInputIsRefusedInOneLineAndLeavesNothing() throws IOException {
    assertRefused(work.resolve("missing"), repaired, "no Levee store");
    assertRefused(data, data.resolve("repaired"), "is inside");
    try (MessageStore open = LevelDbMessageStore.open(store, OPTIONS)) {
      assertThat(open.destinations()).hasSize(2);
      assertRefused(data, repaired, "already open");
    }
    assertThat(repaired).doesNotExist();
    assertThat(data.resolve("repaired")).doesNotExist();

    Path mine = Files.writeString(Files.createDirectory(repaired).resolve("mine"), "text");
    assertRefused(data, repaired, "not an empty directory");
    assertRefused(data, mine, "not an empty directory");
    assertThat(files(repaired)).containsOnlyKeys(mine);
    assertThat(Levee.run("repair", data).status()).isEqualTo(Exit.USAGE);
  }

  @Test
  void anUnfinishedRepairOrRestoreIsNotTakenForADamagedStore() throws IOException {
    Path staging = Files.createDirectory(store.resolve("REPAIR-INCOMPLETE"));
    assertRefused(data, repaired, "repair the damaged store again");
    assertThat(Levee.run("stats", data).err().toString()).contains("a repair into it");

    Files.move(staging, store.resolve("incomplete-copy"));
    assertRefused(data, repaired, "restore again");
    assertThat(repaired).doesNotExist();
  }

  private static void assertRefused(Path source, Path target, String words) {
    Levee.Result result = Levee.run("repair", source, "--to", target);
    assertThat(result.assertRefused(Exit.FAILED, words).out()).isEmpty();
  }

  private void zeroBlockOfOrders() throws IOException {
    Path segment = store.resolve("segment-0000000001");
    byte[] bytes = Files.readAllBytes(segment);
    Arrays.fill(bytes, 40 * 4096, 41 * 4096, (byte) 0);
    Files.write(segment, bytes);
  }

  private static Map<Path, ByteBuffer> files(Path directory) throws IOException {
    Map<Path, ByteBuffer> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        files.put(file, ByteBuffer.wrap(Files.readAllBytes(file)));
      }
    }
    return files;
  }
}
