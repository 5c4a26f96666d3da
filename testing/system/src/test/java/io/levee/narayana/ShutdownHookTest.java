package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.ConsumerOptions;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Settlement;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class ShutdownHookTest {

  private static final Destination JOBS = Destination.queue("jobs");
  private static final int STATUS = 7;

  /** A second job waits for a row lock of the first, and then commits. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aHookClosesNarayanaAfterAHandlerHasCalledExit(int jobs, @TempDir Path directory)
      throws Exception {
    Path output = directory.resolve("output");
    Process program =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(),
                directory.toString(),
                String.valueOf(jobs))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(program.waitFor(60, TimeUnit.SECONDS)).as("the program has ended").isTrue();
    } finally {
      program.destroyForcibly().waitFor();
    }

    assertThat(output).content().contains("closed with 1 job and %d rows".formatted(jobs - 1));
    assertThat(program.exitValue()).isEqualTo(STATUS);
  }

  static final class Program {

    private Program() {}

    public static void main(String[] arguments) throws Exception {
      Path directory = Path.of(arguments[0]);
      MessageStore store =
          LevelDbMessageStore.open(directory.resolve("store"), StoreOptions.DEFAULT);
      store.declare(JOBS);
      StoreTransaction send = store.begin();
      int jobs = Integer.parseInt(arguments[1]);
      for (int job = 0; job < jobs; job++) {
        send.enqueue(JOBS, Message.of(Bytes.EMPTY, Bytes.EMPTY));
      }
      send.commit();
      JdbcDataSource database = new JdbcDataSource();
      database.setURL(
          "jdbc:h2:mem:exit;DB_CLOSE_DELAY=-1;DB_CLOSE_ON_EXIT=FALSE;LOCK_TIMEOUT=600000;"
              + "INIT=create table if not exists rows_ (n int unique)");
      Narayana narayana =
          Narayana.builder(directory.resolve("log"), "test")
              .store("queues", store)
              .database("rows", database)
              .start();
      Runtime.getRuntime().addShutdownHook(new Thread(() -> close(narayana, store, database)));
      CountDownLatch running = new CountDownLatch(jobs);
      AtomicBoolean first = new AtomicBoolean(true);
      narayana.consume(
          store,
          store.workQueue(JOBS),
          2,
          ConsumerOptions.DEFAULT,
          (job, tx) -> {
            running.countDown();
            running.await();
            TestDatabase.execute(narayana.connection(database), "insert into rows_ values (1)");
            if (first.getAndSet(false)) {
              System.exit(STATUS);
            }
            return Settlement.ACKNOWLEDGE;
          });
      new CountDownLatch(1).await();
    }

    private static void close(Narayana narayana, MessageStore store, JdbcDataSource database) {
      try (store) {
        narayana.close();
        try (var connection = database.getConnection();
            var query = connection.createStatement();
            var rows = query.executeQuery("select count(*) from rows_")) {
          rows.next();
          System.out.printf(
              "closed with %d job and %d rows%n",
              store.find(JOBS).orElseThrow().messageCount(), rows.getLong(1));
        }
      } catch (SQLException e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
