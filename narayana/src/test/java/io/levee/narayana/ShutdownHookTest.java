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
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ShutdownHookTest {

  private static final Destination JOBS = Destination.queue("jobs");
  private static final int STATUS = 7;

  @Test
  void aHookClosesNarayanaAfterAHandlerHasCalledExit(@TempDir Path directory) throws Exception {
    Path output = directory.resolve("output");
    Process program =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(program.waitFor(60, TimeUnit.SECONDS)).as("the program has ended").isTrue();
    } finally {
      program.destroyForcibly().waitFor();
    }

    assertThat(output).content().contains("closed with 1 job and 0 rows");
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
      send.enqueue(JOBS, Message.of(Bytes.EMPTY, Bytes.EMPTY));
      send.commit();
      JdbcDataSource database = new JdbcDataSource();
      database.setURL(
          "jdbc:h2:mem:exit;DB_CLOSE_DELAY=-1;DB_CLOSE_ON_EXIT=FALSE;"
              + "INIT=create table if not exists rows_ (n int)");
      Narayana narayana =
          Narayana.builder(directory.resolve("log"), "test")
              .store("queues", store)
              .database("rows", database)
              .start();
      Runtime.getRuntime().addShutdownHook(new Thread(() -> close(narayana, store, database)));
      narayana.consume(
          store,
          store.workQueue(JOBS),
          2,
          ConsumerOptions.DEFAULT,
          (job, tx) -> {
            TestDatabase.execute(narayana.connection(database), "insert into rows_ values (1)");
            System.exit(STATUS);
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
