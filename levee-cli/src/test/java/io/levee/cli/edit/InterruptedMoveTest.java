package io.levee.cli.edit;

import static io.levee.cli.BranchStore.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.admin.OfflineStore;
import io.levee.activemq.schema.BrokerDestinations;
import io.levee.activemq.schema.JmsMessages;
import io.levee.cli.Levee;
import io.levee.cli.Main;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreTransaction;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.MessageId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A move that is killed or terminated half way, in a process with a restrictive umask. */
@Tag("slow")
final class InterruptedMoveTest {

  private static final int MESSAGES = 20_000;
  private static final long SOME_BATCHES_BYTES = 1 << 20;
  private static final Destination PARKED = Destination.queue("parked");
  private static final StoreOptions OPTIONS = StoreOptions.DEFAULT.withDiskReserveBytes(0);

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"true, false", "false, false", "true, true"})
  void leavesEachMessageInOnePlace(boolean kill, boolean corrects) throws Exception {
    fill();
    Set<File> before = Set.of(directory.toFile().listFiles());
    try (ChildProcess move = startMove(corrects)) {
      await()
          .pollInterval(Duration.ofMillis(2))
          .atMost(Duration.ofMinutes(2))
          .until(() -> newLogBytes(before) > SOME_BATCHES_BYTES);
      if (kill) {
        move.kill();
      } else {
        move.handle().destroy();
        move.waitFor();
      }
    }

    Levee.run("check", directory).assertDone();
    assertThat(sequences(PARKED)).isNotEmpty();
    assertThat(sequences(PARKED, ORDERS)).isEqualTo(all());
    assertThat(isEmpty("orders", "fixed IS NOT NULL")).isTrue();
    assertThat(isEmpty("parked", "fixed IS NULL")).isEqualTo(corrects);
    Levee.run("move", directory, "orders", "--to", "parked", "--all", "--yes");
    assertThat(sequences(PARKED)).isEqualTo(all());
  }

  private static List<Long> all() {
    return LongStream.rangeClosed(1, MESSAGES).boxed().toList();
  }

  private void fill() throws IOException {
    try (MessageStore store = LevelDbMessageStore.open(directory, OPTIONS)) {
      store.declare(ORDERS, BrokerDestinations.QUEUE_OPTIONS);
      JmsMessages codec = new OfflineStore(store).newMessageCodec();
      StoreTransaction sends = store.begin();
      for (long sequence : all()) {
        ActiveMQMessage message = new ActiveMQMessage();
        message.setMessageId(new MessageId("ID:test:1:1:1", sequence));
        message.setDestination(new ActiveMQQueue(ORDERS.name()));
        sends.enqueue(ORDERS, codec.toStored(message, 1));
      }
      sends.commit();
    }
  }

  private boolean isEmpty(String queue, String selector) throws IOException {
    return Levee.run("browse", directory, queue, "--selector", selector, "--json")
        .json()
        .get("messages")
        .isEmpty();
  }

  private ChildProcess startMove(boolean corrects) throws IOException {
    String option = corrects ? "--set-property=fixed:boolean=true" : "--limit=" + MESSAGES;
    return Launcher.java(List.of("-XX:TieredStopAtLevel=1"), Main.class)
        .arguments(
            "move", directory.toString(), "orders", "--to", "parked", "--all", "--yes", option)
        .wrapper(List.of("sh", "-c", "umask 077; exec \"$@\"", "sh"))
        .outputTo(Path.of("/dev/null"))
        .start();
  }

  private long newLogBytes(Set<File> before) {
    return Stream.of(directory.toFile().listFiles())
        .filter(file -> file.getName().startsWith("segment-") && !before.contains(file))
        .mapToLong(File::length)
        .sum();
  }

  private List<Long> sequences(Destination... queues) {
    try (MessageStore store = LevelDbMessageStore.openReadOnly(directory, OPTIONS)) {
      return Stream.of(queues)
          .map(queue -> store.browse(queue, PageRequest.first(MESSAGES + 1).inLane(1)))
          .flatMap(page -> page.items().stream())
          .map(message -> message.identity().orElseThrow().sequence())
          .toList();
    }
  }
}
