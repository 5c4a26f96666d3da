package io.levee.activemq.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.access.StoreAccess;
import io.levee.activemq.schema.StoredJob;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.DtxStore.Vote;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NewJobTest {

  private static final long LIMIT = 8 << 20;

  /** Only a transaction whose estimate is over the limit commits in parts. */
  @Test
  void theStorePreparesJobsWhoseEstimateFillsTheBatchLimit(@TempDir Path directory)
      throws IOException {
    StoreOptions options =
        StoreOptions.DEFAULT.withDiskReserveBytes(0).withMaxTransactionBytes(LIMIT);
    try (MessageStore store = LevelDbMessageStore.open(directory, options)) {
      StoreAccess access =
          new StoreAccess() {
            @Override
            public <T> T call(Function<MessageStore, T> operation) {
              return operation.apply(store);
            }
          };
      JobTable table = new JobTable(access, "jobs");
      table.newKey(0);
      StoredJob job = new StoredJob("ID:a:1", "", 0, 1, 0, 0, 0, Bytes.wrap(new byte[5_000]));
      StoreTransaction branch = store.begin();
      for (long left = LIMIT / new NewJob(table, job, Optional.empty()).bytes(); left > 0; left--) {
        new NewJob(table, job, Optional.empty()).write(branch, 0);
      }

      assertThat(store.dtx().prepare(BranchId.parse("1:01:01"), branch)).isEqualTo(Vote.PREPARED);
    }
  }
}
