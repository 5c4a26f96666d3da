package io.levee.leveldb.commit;

import static io.levee.leveldb.MemoryStores.NO_UPKEEP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.MemoryEngine;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When commits that nobody waits for survive a power cut all the same. */
class FlushPolicyTest {

  private static Topic topic(MessageStore store) {
    return store.topics().create("events", TopicOptions.KEEP_ALL);
  }

  private static void append(Topic topic) {
    topic.append(List.of(TopicMessage.of(Bytes.EMPTY)), CommitDurability.BUFFERED);
  }

  @Test
  void everySoManyCommitsOneIsForced() {
    try (MessageStore store =
        LevelDbMessageStore.open(MemoryEngine.open(), NO_UPKEEP.withFlushCommits(3))) {
      Topic topic = topic(store);
      append(topic);
      append(topic);
      assertThat(topic.info().durable()).isZero();
      append(topic);
      assertThat(topic.info().durable()).isEqualTo(3);
      append(topic);
      assertThat(topic.info().durable()).isEqualTo(3);
    }
  }

  @Test
  void aCommitIsForcedAfterATimeAlsoWhenNothingFollows() {
    try (MessageStore store =
        LevelDbMessageStore.open(MemoryEngine.open(), NO_UPKEEP.withFlushIntervalMillis(1))) {
      Topic topic = topic(store);
      append(topic);

      await().untilAsserted(() -> assertThat(topic.info().durable()).isEqualTo(1));
    }
  }

  @Test
  void theTimeIsThatOfTheFirstCommitWhichWaits() {
    FlushPolicy policy = new FlushPolicy(0, 1);
    assertThat(policy.nanosUntilDue(0)).isEqualTo(Long.MAX_VALUE);
    policy.wrote(1, false, 100);
    policy.wrote(1, false, 900_000);

    assertThat(policy.nanosUntilDue(1_000_000)).isEqualTo(100);
    assertThat(policy.isDueWith(1, 1_000_099)).isFalse();
    assertThat(policy.isDueWith(1, 1_000_100)).isTrue();
    policy.putOff(1_000_100);
    assertThat(policy.nanosUntilDue(1_000_100)).isEqualTo(1_000_000);
    policy.wrote(1, true, 1_500_000);
    assertThat(policy.nanosUntilDue(9_000_000)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void withoutAPolicyNothingIsForcedByItself() {
    FlushPolicy none =
        new FlushPolicy(
            StoreOptions.DEFAULT.flushCommits(), StoreOptions.DEFAULT.flushIntervalMillis());
    none.wrote(1_000_000, false, 0);

    assertThat(none.isDueWith(1, Long.MAX_VALUE)).isFalse();
    assertThat(none.nanosUntilDue(Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
  }
}
