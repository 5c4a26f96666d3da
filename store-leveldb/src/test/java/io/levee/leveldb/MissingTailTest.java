package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** The way out for a store that has neither a close marker nor a record of its log's end. */
final class MissingTailTest extends BackupCase {

  @Test
  void theRepairThatTheRefusalNamesSavesEveryMessage() throws IOException {
    open(live, 5).close();
    Files.delete(live.resolve("levee.closed"));
    Files.delete(live.resolve("levee.tail"));
    assertThatThrownBy(() -> LevelDbMessageStore.open(live, OPTIONS))
        .hasMessageContainingAll("levee.tail is missing", "levee repair");

    assertThat(StoreRepair.repair(live, restored, ProgressListener.NONE).lines())
        .anyMatch(line -> line.contains("the end of the commit log was not checked"));

    try (MessageStore repaired = LevelDbMessageStore.open(restored, OPTIONS)) {
      assertThat(repaired.browse(QUEUE, PageRequest.first(10)).items()).hasSize(5);
    }
  }
}
