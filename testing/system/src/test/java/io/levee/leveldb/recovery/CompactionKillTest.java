package io.levee.leveldb.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.Topic;
import io.levee.testkit.ForkedJvm;
import io.levee.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process that compacts a topic is killed, again and again on one directory. */
@Tag("slow")
@Tag("series")
class CompactionKillTest {

  private static final int KILLS = Integer.getInteger("levee.kills", 4);
  private static final StoreOptions BY_HAND =
      StoreOptions.DEFAULT.withDiskReserveBytes(0).withHousekeepingIntervalMillis(0);

  @TempDir private Path directory;

  @Test
  void theNewestMessageOfEachKeyIsThereWheneverTheProcessDies() throws IOException {
    Random random = new Random(Seeds.next());
    for (int round = 0; round < KILLS; round++) {
      long answered = killInTheMiddle(100 + random.nextInt(900));

      try (Engine engine = LevelDbEngine.open(directory, BY_HAND.engineOptions()).engine()) {
        assertThat(StoreCheck.faults(engine)).isEmpty();
      }
      try (LevelDbMessageStore store = LevelDbMessageStore.open(directory, BY_HAND)) {
        Topic table = store.topics().get(KilledTable.TOPIC);
        long last = table.info().last();
        assertThat(last).isGreaterThanOrEqualTo(answered);
        for (long newest = last; newest > last - KilledTable.KEYS; newest--) {
          assertThat(table.findNewest(KilledTable.key(newest)).map(StoredTopicMessage::position))
              .contains(newest);
        }
        while (table.info().count() > KilledTable.KEYS) {
          long before = table.info().count();
          store.runHousekeeping();
          assertThat(table.info().count()).isLessThan(before);
        }
        assertThat(positions(table))
            .isEqualTo(LongStream.rangeClosed(last - KilledTable.KEYS + 1, last).boxed().toList());
      }
    }
  }

  private static List<Long> positions(Topic topic) {
    return topic.read(Seek.beginning(), 1000).messages().stream()
        .map(StoredTopicMessage::position)
        .toList();
  }

  private long killInTheMiddle(int answers) throws IOException {
    try (ForkedJvm process = ForkedJvm.start(KilledTable.class, directory.toString())) {
      process.awaitLine("working");
      long last = 0;
      for (int i = 0; i < answers; i++) {
        last = Long.parseLong(process.awaitLine("appended "));
      }
      process.kill();
      return last;
    }
  }
}
