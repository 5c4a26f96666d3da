package io.levee.perf.peer;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreStatus;
import io.levee.store.StoreTransaction;
import java.nio.file.Path;
import java.util.Map;

/** Levee through its Java API. */
final class LeveeStore implements StorePeer {

  private static final Destination QUEUE = Destination.queue("orders");

  private final MessageStore store;
  private final Payload payload;
  private StoreStatus before;

  LeveeStore(Path directory, Payload payload, StoreOptions options) {
    this.store = LevelDbMessageStore.open(directory, options);
    this.payload = payload;
    store.declare(QUEUE);
    before = store.status();
  }

  @Override
  public Producer producer(int number) {
    Bytes name = Bytes.utf8(Payload.producerName(number) + ":" + store.status().commitNumber());
    return new Producer() {
      private long sequence;

      @Override
      public int send() {
        StoreTransaction transaction = store.begin();
        transaction.enqueue(QUEUE, payload.message(name, ++sequence));
        transaction.commit();
        return 1;
      }
    };
  }

  @Override
  public Backlog backlog(long messages) {
    long missing = messages - store.find(QUEUE).orElseThrow().messageCount();
    Load.fill(store, QUEUE, payload, Math.max(0, missing));
    DestinationInfo filled = store.find(QUEUE).orElseThrow();
    Load load = new Load(store, QUEUE, payload, 1);
    return new Backlog() {
      private long taken = filled.lastSequence() - filled.messageCount();

      @Override
      public void pass() {
        load.send();
        if (store.browse(QUEUE, PageRequest.after(taken, 1)).items().isEmpty()) {
          throw new IllegalArgumentException(
              "a backlog of %d ran out before the next commit; set 'waiting' to at least 1000"
                  .formatted(messages));
        }
        load.acknowledge(++taken);
      }

      @Override
      public void settle() {
        load.settle();
      }
    };
  }

  @Override
  public Map<String, Double> figures() {
    StoreStatus now = store.status();
    double transactions = now.transactions() - before.transactions();
    long writes = Math.max(1, now.writes() - before.writes());
    before = now;
    return Map.of("commits_per_write", transactions / writes);
  }

  @Override
  public void close() {
    store.close();
  }
}
