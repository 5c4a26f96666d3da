package io.levee.cli.convert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.engine.IndexType;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.MessageStore;
import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConvertCommandTest {

  private static final StoreOptions OPTIONS =
      StoreOptions.DEFAULT.withDiskReserveBytes(0).withIndex(IndexType.ROCKSDB);

  @TempDir private Path directory;

  @Test
  void aBrokersStoreIsConvertedAsThePlatformsPageShows() throws IOException {
    assumeTrue(Platform.hasLevelDb(), Platform.NEEDS_LEVELDB);
    Path store = directory.resolve("store");
    LevelDbMessageStore.open(store, OPTIONS).close();

    Levee.Result away = Levee.run("convert", directory, "--to", "LevelDB").assertDone();
    assertThat(away.text())
        .startsWith("Converted the index of " + store + " from RocksDB to Level");

    JsonNode back = Levee.run("convert", directory, "--to", "rocksdb", "--json").json();
    String page = Files.readString(Path.of("json-output.md"));
    JsonNode documented =
        new ObjectMapper().readTree(page.split("```json", -1)[1].split("```", -1)[0]);
    assertThat(back.fieldNames()).toIterable().containsExactlyElementsOf(documented::fieldNames);
    for (String field : new String[] {"from", "to", "converted"}) {
      assertThat(back.get(field)).isEqualTo(documented.get(field));
    }
    Levee.run("check", directory).assertDone();
  }

  @Test
  void theSameIndexIsNoError() {
    LevelDbMessageStore.open(directory, OPTIONS).close();

    Levee.Result result = Levee.run("convert", directory, "--to", "rocksdb").assertDone();

    assertThat(result.text()).endsWith("already has a RocksDB index.");
  }

  @Test
  @SuppressWarnings("try") // the store is only held open
  void badInputGetsOneLine() {
    assertRefused(Exit.USAGE, "Use leveldb or rocksdb", "kahadb");
    assertRefused(Exit.FAILED, "no Levee store", "rocksdb");
    assertThat(directory).isEmptyDirectory();
    try (MessageStore open = LevelDbMessageStore.open(directory, OPTIONS)) {
      assertRefused(Exit.FAILED, "already open", "leveldb");
    }
  }

  private void assertRefused(int status, String reason, String index) {
    Levee.Result result = Levee.run("convert", directory, "--to", index);
    assertThat(result.assertRefused(status, reason).out()).isEmpty();
  }
}
