package io.levee.perf;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.narayana.Narayana;
import io.levee.store.ConsumerOptions;
import io.levee.store.MessageStore;
import io.levee.store.topic.Settlement;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.concurrent.atomic.LongAdder;
import org.postgresql.xa.PGXADataSource;

/** A {@link WorkerRound} whose jobs each insert a row under XA. Uses only the API of 1.0.0. */
final class XaWorkerRound {

  static final String CREATE_TABLE = "create table bookings (bytes int)";

  private XaWorkerRound() {}

  /** The arguments are a new directory, whose name becomes the node's, and a PostgreSQL URL. */
  public static void main(String[] args) throws IOException, SQLException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    Path directory = Path.of(args[0]);
    PGXADataSource database = new PGXADataSource();
    database.setUrl(args[1]);
    try (MessageStore store =
            LevelDbMessageStore.open(directory.resolve("store"), StoreOptions.DEFAULT);
        Narayana narayana =
            Narayana.builder(directory.resolve("log"), directory.getFileName().toString())
                .store("queues", store)
                .database("shop", database)
                .start()) {
      store.declare(WorkerRound.JOBS);
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        int jobs = Integer.parseInt(line);
        WorkerRound.send(store, jobs, 1024);
        long begin = System.nanoTime();
        consume(narayana, store, database, jobs);
        System.out.println(System.nanoTime() - begin);
      }
    }
  }

  private static void consume(
      Narayana narayana, MessageStore store, PGXADataSource database, int jobs) {
    LongAdder handled = new LongAdder();
    narayana
        .consume(
            store,
            store.workQueue(WorkerRound.JOBS),
            WorkerRound.WORKERS,
            ConsumerOptions.DEFAULT,
            (job, tx) -> {
              try (PreparedStatement insert =
                  narayana
                      .connection(database)
                      .prepareStatement("insert into bookings values (?)")) {
                insert.setInt(1, job.readBody().size());
                insert.execute();
              }
              handled.increment();
              return Settlement.ACKNOWLEDGE;
            })
        .drain();
    if (handled.sum() != jobs || store.find(WorkerRound.JOBS).orElseThrow().messageCount() > 0) {
      throw new IllegalStateException(
          "the workers ran " + handled + " times for " + jobs + " jobs");
    }
  }
}
