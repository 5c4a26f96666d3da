package io.levee.leveldb.recovery;

import static io.levee.leveldb.MemoryStores.faults;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicPage;
import io.levee.testkit.ForkedJvm;
import io.levee.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process that works on a topic is killed, again and again on one directory. */
@Tag("slow")
@Tag("series")
class TopicKillTest {

  private static final int KILLS = Integer.getInteger("levee.kills", 4);
  private static final StoreOptions OPTIONS = StoreOptions.DEFAULT.withDiskReserveBytes(0);

  @TempDir private Path directory;

  private final Set<String> delayed = new HashSet<>();
  private long answered;

  @Test
  void positionsAreDenseAndEffectsHappenOnceWheneverTheProcessDies() throws IOException {
    Random random = new Random(Seeds.next());
    for (int round = 0; round < KILLS; round++) {
      killInTheMiddle(50 + random.nextInt(400));

      assertThat(faults(directory, OPTIONS)).isEmpty();
      try (MessageStore store = LevelDbMessageStore.open(directory, OPTIONS)) {
        Topic topic = store.topics().get(KilledLog.TOPIC);
        assertThat(topic.info().last()).isGreaterThanOrEqualTo(answered);
        assertDense(topic);
        assertThat(delayed)
            .isNotEmpty()
            .allMatch(name -> topic.find(name).isPresent() != topic.findDelayed(name).isPresent());
        long read = topic.reader("reader").position();
        assertThat(effects(store, KilledLog.READ)).isEqualTo(read).isPositive();
        long settled = settled(topic);
        assertThat(effects(store, KilledLog.WORKED)).isEqualTo(settled).isPositive();
      }
    }
  }

  private void killInTheMiddle(int answers) throws IOException {
    try (ForkedJvm process = ForkedJvm.start(KilledLog.class, directory.toString())) {
      process.awaitLine("working");
      process.awaitLine("delayed ");
      for (int i = 0; i < answers; i++) {
        note(process.awaitLine("appended "));
      }
      process.kill();
      process.readAll().forEach(this::note);
    }
  }

  private void note(String line) {
    if (line.startsWith("appended ")) {
      answered = Math.max(answered, Long.parseLong(line.substring("appended ".length())));
    } else if (line.startsWith("delayed ")) {
      delayed.add(line.substring("delayed ".length()));
    }
  }

  /** The positions, and the numbers of each producer; and each delayed message is there once. */
  private static void assertDense(Topic topic) {
    long expected = 1;
    Map<String, Long> numbered = new HashMap<>();
    Set<String> names = new HashSet<>();
    TopicPage page = topic.read(Seek.beginning(), 10_000);
    while (!page.messages().isEmpty()) {
      for (StoredTopicMessage message : page.messages()) {
        assertThat(message.position()).isEqualTo(expected);
        message.message().identity().ifPresent(name -> assertThat(names.add(name)).isTrue());
        message
            .message()
            .producerSequence()
            .ifPresent(sequence ->
                assertThat(sequence.sequence())
                    .isEqualTo(numbered.merge(sequence.producer(), 1L, Long::sum)));
        expected++;
      }
      page = topic.read(page.next(), 10_000);
    }
    assertThat(topic.info().last()).isEqualTo(expected - 1);
  }

  /** How many messages a group has handed out and settled. */
  private static long settled(Topic topic) {
    var group = topic.group("workers").info();
    return group.position() - group.inFlight();
  }

  /** How many messages had an effect; each had it once. */
  private static long effects(MessageStore store, String collection) {
    long count = 0;
    ItemRequest request = ItemRequest.first(10_000);
    Page<Item> page = store.collections().browse(collection, request);
    while (!page.items().isEmpty()) {
      assertThat(page.items()).allSatisfy(i -> assertThat(i.value().toUtf8()).isEqualTo("1"));
      count += page.items().size();
      request = request.after(page.items().get(page.items().size() - 1).key());
      page = store.collections().browse(collection, request);
    }
    return count;
  }
}
