package io.levee.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.testkit.ForkedJvm;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.XAConnection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the example in child JVMs, because Narayana can be started only once per process. */
@Tag("slow")
class BookOrdersTest {

  @TempDir Path directory;

  @Test
  void anOrderIsBookedAndInvoiced() throws Exception {
    assertThat(run("3 apples", "2 pears")).containsExactly("booked: 3 apples", "booked: 2 pears");

    assertThat(state())
        .containsExactly(
            "booking 1: 3 apples",
            "booking 2: 2 pears",
            "invoices: invoice for 3 apples",
            "invoices: invoice for 2 pears");
  }

  @Test
  void everyOrderIsBookedHoweverManyThereAre() throws Exception {
    String[] orders =
        IntStream.rangeClosed(1, 101).mapToObj(i -> i + " pears").toArray(String[]::new);

    assertThat(run(orders)).hasSize(101).last().isEqualTo("booked: 101 pears");
  }

  @Test
  void anOrderThatTheDatabaseRefusesStaysInTheQueue() throws Exception {
    String refused = "apples, and more words than the column takes";

    assertThat(run(refused, "2 pears"))
        .hasSize(2)
        .satisfies(lines -> assertThat(lines.get(0)).startsWith("not booked: " + refused))
        .last()
        .isEqualTo("booked: 2 pears");

    assertThat(state())
        .containsExactly(
            "booking 2: 2 pears", "orders: " + refused, "invoices: invoice for 2 pears");
  }

  @Test
  void anOrderAboveTheInlineLimitDoesNotBlockTheQueue() throws Exception {
    String large = "x".repeat(StoreOptions.DEFAULT.inlineBytes() + 1);

    assertThat(run(large, "2 pears"))
        .satisfiesExactly(
            first -> assertThat(first).startsWith("not booked: " + large),
            second -> assertThat(second).isEqualTo("booked: 2 pears"));
  }

  @Test
  void whatWasDecidedWhenTheProcessDiedIsCompletedByTheNextStart() throws Exception {
    dieAt("commit");

    assertThat(run()).isEmpty();

    assertThat(state()).containsExactly("booking 1: 3 apples", "invoices: invoice for 3 apples");
    assertThat(output()).as("what a later start says").noneMatch(line -> line.contains("ARJUNA"));
  }

  @Test
  void whatWasNotDecidedWhenTheProcessDiedIsGivenBackByTheNextStart() throws Exception {
    dieAt("prepare");

    assertThat(run()).containsExactly("booked: 3 apples");

    assertThat(state()).containsExactly("booking 1: 3 apples", "invoices: invoice for 3 apples");
  }

  @Test
  void allThatWasNotDecidedIsRolledBackByOneStart() throws Exception {
    die(UndecidedBookings.class);
    assertThat(bookingsInDoubt()).isEqualTo(2);

    assertThat(run()).isEmpty();

    assertThat(state()).isEmpty();
  }

  /** The store, the database and the transaction log that 2.0.0 has left at a step of a commit. */
  @ParameterizedTest
  @CsvSource({"after-prepare, 1, false", "commit, 1, true", "after-commit, 0, true"})
  void aTransactionOfAnEarlierReleaseEndsAsItsLogHasDecided(
      String step, int inDoubt, boolean decided) throws Exception {
    Path recording =
        Path.of("../testing/compatibility/src/test/resources/services/narayana-4e255ec.zip");
    try (FileSystem zip = FileSystems.newFileSystem(recording);
        Stream<Path> files = Files.walk(zip.getPath(step))) {
      for (Path file : files.skip(1).toList()) {
        Files.copy(file, directory.resolve(zip.getPath(step).relativize(file).toString()));
      }
    }
    assertThat(bookingsInDoubt()).isEqualTo(inDoubt);

    String output =
        Launcher.testJvm(List.of(), RecordedBookOrders.class).directory(directory).run();

    assertThat(output.lines().filter(line -> line.contains("booked: ")))
        .containsExactlyElementsOf(
            decided ? List.of("booked: 2 pears") : List.of("booked: 3 apples", "booked: 2 pears"));
    assertThat(state())
        .containsExactly(
            "booking 1: 3 apples",
            "booking 2: 2 pears",
            "invoices: invoice for 3 apples",
            "invoices: invoice for 2 pears");
  }

  @Test
  void aStartWithoutItsLogIsRefusedUntilTheLogIsBack() throws Exception {
    dieAt("after commit");
    Path log = directory.resolve("transactions");
    Path elsewhere = Files.move(log, directory.resolve("elsewhere"));

    assertRefused(log);
    assertThat(log).doesNotExist();
    Files.createDirectory(log); // a bare mount point
    assertRefused(log);
    Path unrelated = Files.createFile(log.resolve(".gitkeep"));
    assertRefused(log);

    Files.delete(unrelated);
    Files.move(elsewhere, log, StandardCopyOption.REPLACE_EXISTING);
    assertThat(run()).isEmpty();
    assertThat(state()).containsExactly("booking 1: 3 apples", "invoices: invoice for 3 apples");
  }

  @Test
  void aNewLogStartsOnceAnOperatorHasResolvedTheBranches() throws Exception {
    dieAt("after commit");
    Files.move(directory.resolve("transactions"), directory.resolve("lost"));
    try (MessageStore store =
        LevelDbMessageStore.open(directory.resolve("queues"), StoreOptions.DEFAULT)) {
      store.dtx().forceCommit(store.dtx().list(0, 1).items().getFirst().id(), _ -> {});
    }

    assertThat(run("2 pears")).containsExactly("booked: 2 pears");
  }

  @Test
  void aLogBelowAnotherLocalRootIsRecovered() throws Exception {
    die(WithLocalRoot.class, "after commit", "3 apples");
    assertThat(directory.resolve("transactions/ShadowNoFileLockStore/own")).isDirectory();

    output(WithLocalRoot.class, 0);

    assertThat(state()).containsExactly("booking 1: 3 apples", "invoices: invoice for 3 apples");
  }

  /** Halts if it gets a call to halt at. */
  static final class WithLocalRoot {
    public static void main(String[] args) throws Exception {
      System.setProperty("ObjectStoreEnvironmentBean.localOSRoot", "own");
      if (args.length > 1) {
        HaltedBookOrders.main(args);
      } else {
        BookOrders.main(args);
      }
    }
  }

  private void assertRefused(Path log) throws IOException {
    assertThat(String.join("\n", output(BookOrders.class, 1)))
        .contains("There is no transaction log in " + log, "'queues'", "levee xa");
  }

  private void dieAt(String call) throws IOException {
    die(HaltedBookOrders.class, call, "3 apples");
  }

  /** Has a program work in the directory, which halts itself. */
  private void die(Class<?> program, String... args) throws IOException {
    output(program, HaltedBookOrders.HALTED, args);
  }

  /** What the program says of orders. */
  private List<String> run(String... orders) throws IOException {
    return output(orders).stream().filter(line -> line.matches("(not )?booked: .*")).toList();
  }

  private List<String> output(String... orders) throws IOException {
    return output(BookOrders.class, 0, orders);
  }

  private List<String> output(Class<?> main, int status, String... args) throws IOException {
    String[] all =
        Stream.concat(Stream.of(directory.toString()), Stream.of(args)).toArray(String[]::new);
    try (ForkedJvm program = ForkedJvm.start(main, all)) {
      List<String> output = program.readAll();
      assertThat(program.exitCode()).as(() -> String.join("\n", output)).isEqualTo(status);
      return output;
    }
  }

  /** Every row and every message; nothing may be in doubt. */
  private List<String> state() throws SQLException {
    assertThat(bookingsInDoubt()).isZero();
    List<String> state =
        new ArrayList<>(
            query(
                "select 'booking ' || order_number || ': ' || description from bookings"
                    + " order by order_number"));
    Path queues = directory.resolve("queues");
    try (MessageStore store = LevelDbMessageStore.open(queues, StoreOptions.DEFAULT)) {
      assertThat(store.dtx().list(0, 100).items()).isEmpty();
      state.addAll(messages(store, BookOrders.ORDERS));
      state.addAll(messages(store, BookOrders.INVOICES));
    }
    try (Engine closed = LevelDbEngine.openExisting(queues, EngineOptions.defaults()).engine()) {
      assertThat(StoreCheck.faults(closed)).isEmpty();
    }
    return state;
  }

  private int bookingsInDoubt() throws SQLException {
    return query("select transaction_name from information_schema.in_doubt").size();
  }

  /** The first column. */
  private List<String> query(String sql) throws SQLException {
    List<String> rows = new ArrayList<>();
    XAConnection database = BookOrders.database(directory).getXAConnection();
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet found = statement.executeQuery(sql)) {
      while (found.next()) {
        rows.add(found.getString(1));
      }
    } finally {
      database.close();
    }
    return rows;
  }

  private static List<String> messages(MessageStore store, Destination queue) {
    return store.browse(queue, PageRequest.first(100)).items().stream()
        .map(message -> queue.name() + ": " + message.body().orElseThrow().toUtf8())
        .toList();
  }
}
