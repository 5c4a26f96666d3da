package io.levee.cli.archive;

import static io.levee.Commands.exitWith;
import static io.levee.Commands.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.cli.BranchStore;
import io.levee.cli.Levee.Result;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Destination;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.StoreTransaction;
import io.levee.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** An embedded store with an archive, whose clock advances by a minute with each step. */
abstract class ArchivedStoreCase {

  static final Destination ORDERS = Destination.queue("orders");
  static final StoreOptions PLAIN =
      StoreOptions.DEFAULT.withDiskReserveBytes(0).withHousekeepingIntervalMillis(0);

  final ManualClock clock = new ManualClock(Instant.parse("2026-03-01T12:00:00Z"));

  @TempDir Path root;
  Path archive;
  Path live;
  LevelDbMessageStore store;

  @BeforeEach
  void name() {
    archive = root.resolve("archive");
    live = root.resolve("live");
  }

  @AfterEach
  void close() {
    if (store != null) {
      store.close();
    }
  }

  /** Opens {@code directory} with the archive, and waits for its base. */
  void start(Path directory) throws InterruptedException {
    close();
    step();
    store = LevelDbMessageStore.open(directory, PLAIN.withClock(clock).withArchive(archive));
    archived();
    store.declare(ORDERS);
  }

  void startWithoutArchive() {
    close();
    store = LevelDbMessageStore.open(live, PLAIN.withClock(clock).withoutArchive());
    store.declare(ORDERS);
  }

  long archived() throws InterruptedException {
    assertThat(store.awaitArchived(Duration.ofMinutes(1))).isTrue();
    return store.status().commitNumber();
  }

  /** Returns the time of the next commits. */
  Instant step() {
    clock.advance(Duration.ofMinutes(1));
    return clock.instant();
  }

  Position send(Destination destination, String body) {
    return BranchStore.put(store, destination, BranchStore.message(body));
  }

  Receipt commit(Consumer<StoreTransaction> work) {
    StoreTransaction transaction = store.begin();
    work.accept(transaction);
    return transaction.commit();
  }

  static Object[] line(Stream<Object> first, Object... rest) {
    return Stream.concat(first, Stream.of(rest)).toArray();
  }

  static JsonNode json(Object... args) throws IOException {
    return new ObjectMapper().readTree(succeed(line(Stream.of(args), "--json")).text());
  }

  /** Returns the one line of the error. */
  static String fail(int status, Object... args) {
    Result result = exitWith(status, args);
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).hasSize(1);
    return result.err().get(0);
  }

  /** Returns the bodies. */
  static List<String> browse(Path directory, String source, Object... options) throws IOException {
    List<String> bodies = new ArrayList<>();
    json(line(Stream.of("browse", directory, source), options))
        .get("messages")
        .forEach(message -> bodies.add(message.at("/body/value").asText()));
    return bodies;
  }
}
