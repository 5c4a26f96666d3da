package io.levee.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.leveldb.engine.LogRetention;
import io.levee.ratis.control.SnapshotReceiver;
import io.levee.ratis.directory.MemberList;
import io.levee.ratis.log.EntryId;
import io.levee.ratis.log.ReplicaStore;
import io.levee.testkit.MemoryEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class SnapshotSourceTest {

  /** The archive gains a commit at each look, and so does the store. */
  private static final class CatchingUp implements LogRetention {
    final AtomicLong archived = new AtomicLong();

    @Override
    public long maxBytes() {
      return 0;
    }

    @Override
    public byte[] key() {
      return new byte[] {1};
    }

    @Override
    public Optional<Commits> read(byte[] value) {
      long commit = archived.incrementAndGet();
      return Optional.of(new Commits(commit + 2, commit));
    }
  }

  @Test
  void aSnapshotEndsOnceTheArchiveHasItsCommits() {
    CatchingUp archive = new CatchingUp();
    List<Long> archivedAtEntries = new ArrayList<>();
    try (Engine engine = MemoryEngine.open()) {
      Batch batch = new Batch();
      batch.put(archive.key(), new byte[1]);
      engine.write(batch, Durability.SYNC);
      ReplicaStore.format(engine, new UUID(1, 2));

      new SnapshotSource(
              ReplicaStore.of(engine).orElseThrow(), () -> MemberList.NONE, Optional.of(archive))
          .send(
              new SnapshotReceiver() {
                @Override
                public void begin(EntryId entry, byte[] configuration) {}

                @Override
                public void entries(Batch entries) {
                  archivedAtEntries.add(archive.archived.get());
                }
              });
    }

    assertThat(archivedAtEntries).containsExactly(3L);
  }
}
