package io.levee.faults.store.worker;

import static io.levee.faults.store.worker.QueueWorkersMain.COUNTS;
import static io.levee.faults.store.worker.QueueWorkersMain.FAILED;
import static io.levee.faults.store.worker.QueueWorkersMain.RESULTS;
import static io.levee.faults.store.worker.QueueWorkersMain.SENT;

import io.levee.engine.Engine;
import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.child.Event;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.QueueConsumer;
import io.levee.store.StoredMessage;
import io.levee.store.WorkQueueOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** The jobs that a worker process has confirmed, and the check of a store against them. */
final class JobLedger {

  private final BitSet confirmed = new BitSet();

  /** Records the confirmed jobs among {@code events}, and returns their number. */
  int confirm(List<Event> events) throws BadRoundException {
    int before = confirmed.cardinality();
    for (Event event : events) {
      if (event.type() == Event.Type.CONFIRMED) {
        int job = Integer.parseInt(event.words().get(0));
        require(!confirmed.get(job), "DUPLICATED", job, "was committed twice");
        confirmed.set(job);
      }
    }
    return confirmed.cardinality() - before;
  }

  /** Each job must be waiting, dead or done, and have had its effect once if and only if done. */
  void requireExactlyOnce(MessageStore store, List<Destination> queues) throws BadRoundException {
    int sent = count(store, SENT);
    BitSet found = new BitSet();
    BitSet done = new BitSet();
    List<Destination> places = new ArrayList<>(queues);
    places.addAll(List.of(FAILED, RESULTS));
    for (Destination place : places) {
      for (StoredMessage message : messages(store, place)) {
        int job = QueueWorkersMain.number(message.header());
        require(job < sent, "RESURRECTED", job, "was never sent");
        require(!found.get(job), "DUPLICATED", job, "is also in " + place);
        require(!place.equals(RESULTS) || message.bodySize() == 0, "ALTERED", job, "was altered");
        found.set(job);
        done.set(job, place.equals(RESULTS));
      }
    }
    for (int job = 0; job < Math.max(sent, confirmed.length()); job++) {
      int effects = count(store, QueueWorkersMain.key(job));
      require(found.get(job), "LOST", job, "is nowhere");
      require(done.get(job) || !confirmed.get(job), "LOST", job, "was confirmed but is not done");
      require(effects == (done.get(job) ? 1 : 0), "TORN", job, "has " + effects + " effects");
    }
  }

  private static int count(MessageStore store, Bytes key) {
    return store.collections().get(COUNTS, key).map(QueueWorkersMain::number).orElse(0);
  }

  static List<StoredMessage> messages(MessageStore store, Destination place) {
    List<StoredMessage> all = new ArrayList<>();
    Page<StoredMessage> page;
    do {
      long after = all.isEmpty() ? 0 : all.get(all.size() - 1).position().sequence();
      page = store.browse(place, PageRequest.after(after, 10_000));
      all.addAll(page.items());
    } while (page.more());
    return all;
  }

  static void require(boolean holds, String outcome, int job, String otherwise)
      throws BadRoundException {
    if (!holds) {
      throw new BadRoundException(outcome, "job " + job + " " + otherwise);
    }
  }

  /** Does the remaining jobs. One that crashed while it ran alone must not wait for a backoff. */
  static void drain(MessageStore store, Destination queue) throws BadRoundException {
    WorkQueueOptions atOnce = WorkQueueOptions.DEFAULT.backingOff(List.of(0L, 0L, 0L, 0L, 1L));
    QueueConsumer.start(store, store.workQueue(queue, atOnce), 4, QueueWorkersMain::applyEffect)
        .drain();
    long left = store.find(queue).orElseThrow().messageCount();
    if (left > 0) {
      throw new BadRoundException("STUCK", left + " jobs cannot be consumed after the restart");
    }
  }

  static void requireConsistent(Path store) throws BadRoundException {
    try (Engine engine = LevelDbEngine.openExisting(store, EngineOptions.defaults()).engine()) {
      List<String> faults = StoreCheck.faults(engine);
      if (!faults.isEmpty()) {
        throw new BadRoundException("INCONSISTENT", faults.get(0));
      }
    }
  }
}
