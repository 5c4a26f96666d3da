package io.levee.faults.xa;

import io.levee.engine.Engine;
import io.levee.faults.xa.Database.Row;
import io.levee.faults.xa.Ledger.Word;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Looks at what a round has left, when all of its processes are gone: at the message store without
 * a broker, the database without a coordinator, and the coordinator's log as files.
 */
final class Judge {

  private final Plan plan;
  private final List<String> faults = new ArrayList<>();

  private Judge(Plan plan) {
    this.plan = plan;
  }

  /** What is wrong, as sentences; nothing when all is as it must be. */
  static List<String> faults(Plan plan) throws IOException, SQLException {
    Judge judge = new Judge(plan);
    judge.judge();
    return judge.faults;
  }

  private void judge() throws IOException, SQLException {
    Path directory = plan.rig().storeIn(plan.directory());
    Database database = new Database(plan.directory());
    database.inDoubt().forEach(name -> faults.add("in doubt in the database: " + name));
    Decisions.in(plan.log()).forEach(name -> faults.add("in the coordinator's log: " + name));
    StoreOptions options = StoreOptions.DEFAULT.withDiskReserveBytes(0);
    try (MessageStore store = LevelDbMessageStore.open(directory, options)) {
      store
          .dtx()
          .list(0, 100)
          .items()
          .forEach(branch -> faults.add("in doubt in the message store: " + branch));
      compare(bodies(store, Messages.ORDERS), bodies(store, Messages.BOOKINGS), database.rows());
    }
    EngineOptions engineOptions = StoreOptions.DEFAULT.engineOptions().withDiskReserve(0, 0);
    try (Engine engine = LevelDbEngine.openExisting(directory, engineOptions).engine()) {
      faults.addAll(StoreCheck.faults(engine));
    }
  }

  /** Of a queue that was never used: none. */
  private static List<Body> bodies(MessageStore store, String queue) throws IOException {
    List<Body> bodies = new ArrayList<>();
    Destination destination = Destination.queue(queue);
    int lanes = store.find(destination).map(info -> info.options().lanes()).orElse(0);
    for (int lane = 0; lane < lanes; lane++) {
      PageRequest all = PageRequest.first(Plan.ORDERS * 3).inLane(lane);
      for (StoredMessage message : store.browse(destination, all).items()) {
        try (InputStream in = store.openBody(message.position()).orElseThrow()) {
          bodies.add(Body.read(in, (int) message.bodySize()));
        }
      }
    }
    return bodies;
  }

  /** Each order is still offered, or was booked in both resources; and as its client was told. */
  private void compare(List<Body> orders, List<Body> bookings, List<Row> rows) throws IOException {
    Map<Long, Word> told = Ledger.read(plan.ledger());
    for (long order = 1; order <= Plan.ORDERS; order++) {
      long number = order;
      List<Body> offered = orders.stream().filter(body -> body.order() == number).toList();
      List<Row> booked =
          bookings.stream()
              .filter(body -> body.order() == number)
              .map(body -> new Row(number, body.bytes()))
              .toList();
      List<Row> noted = rows.stream().filter(row -> row.order() == number).toList();
      Word word = told.getOrDefault(order, Word.ROLLED_BACK);
      boolean untouched =
          offered.equals(List.of(Body.ofOrder(order))) && booked.isEmpty() && noted.isEmpty();
      boolean done = offered.isEmpty() && booked.size() == 1 && booked.equals(noted);
      boolean asTold =
          switch (word) {
            case COMMITTED -> done;
            case ROLLED_BACK -> untouched;
            case BEGUN -> done || untouched;
          };
      if (!asTold) {
        faults.add(
            "order %d, client saw %s: orders queue %s, bookings queue %s, database %s"
                .formatted(order, word, offered, booked, noted));
      }
    }
  }
}
