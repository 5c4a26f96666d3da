package io.levee.faults.cluster.exactlyonce.worker;

import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreTransaction;
import java.util.Random;

/** Gives a new store a history: tables, deleted keys in the queue, and a resting backlog. */
final class StoreAging {

  private static final Destination ARCHIVE = Destination.queue("archive");
  private static final int BATCHES = 100;
  private static final int BATCH = 500;
  private static final int ARCHIVED_PER_BATCH = 50;

  private StoreAging() {}

  /** Passes messages through {@code queue}, which must be empty and ends empty. */
  static void age(MessageStore store, Destination queue) {
    store.declare(ARCHIVE);
    Random random = new Random(1);
    byte[] body = new byte[500];
    for (int batch = 0; batch < BATCHES; batch++) {
      StoreTransaction send = store.begin();
      for (int i = 0; i < BATCH; i++) {
        random.nextBytes(body);
        Message message = Message.of(Bytes.EMPTY, Bytes.copyOf(body));
        send.enqueue(i < ARCHIVED_PER_BATCH ? ARCHIVE : queue, message);
      }
      send.commit();
      StoreTransaction receive = store.begin();
      store
          .browse(queue, PageRequest.after(0, BATCH))
          .items()
          .forEach(message -> receive.acknowledge(message.position()));
      receive.commit();
    }
  }
}
