package io.levee.activemq.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.BrokerSetups;
import io.levee.activemq.AdapterInternals;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreArchive;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.system.TestBroker;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive of a replicated broker. */
@Tag("slow")
final class ArchivedNodeTest {

  @TempDir private Path root;

  @Test
  void theFirstBaseRestoresASingleBrokersDirectoryWithItsName() throws Exception {
    Path restored = root.resolve("restored");
    try (TestBroker node = BrokerSetups.cluster(root, "a").node("a")) {
      Path archive = node.storeDirectory().resolve("mounted");
      node.withLevee(adapter -> adapter.setArchiveDirectory(archive.toString()));
      node.start();
      LevelDbMessageStore store =
          (LevelDbMessageStore) AdapterInternals.handle(node.adapter()).gate().unguarded();
      assertThat(store.awaitArchived(TestBroker.LIMIT)).as("%s", store.archiveStatus()).isTrue();

      StoreArchive.restore(archive, restored, RestorePoint.NEWEST);
    }

    assertThat(restored.resolve("broker")).hasContent("node-a");
    assertThat(restored.toFile().list()).containsExactlyInAnyOrder("broker", "store");
  }
}
