package io.levee.ratis;

import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Short forms for the queue operations of the cluster tests. */
public final class Queues {

  private Queues() {}

  /** Declares the queue and commits the bodies in one transaction. */
  public static void send(MessageStore store, String queue, String... bodies) {
    store.declare(Destination.queue(queue));
    StoreTransaction transaction = store.begin();
    for (String body : bodies) {
      transaction.enqueue(Destination.queue(queue), Message.of(Bytes.EMPTY, Bytes.utf8(body)));
    }
    transaction.commit();
  }

  /** Declares the queue and returns an uncommitted transaction of {@link #block}s from 0 on. */
  public static StoreTransaction blocks(MessageStore store, String queue, int count) {
    store.declare(Destination.queue(queue));
    StoreTransaction transaction = store.begin();
    for (int i = 0; i < count; i++) {
      transaction.enqueue(Destination.queue(queue), Message.of(Bytes.EMPTY, block(i)));
    }
    return transaction;
  }

  /** Returns 128 KiB that do not compress. */
  public static Bytes block(int number) {
    byte[] bytes = new byte[128 << 10];
    new Random(number).nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  public static List<String> bodies(MessageStore store, String queue) {
    return rawBodies(store, queue).stream().map(Bytes::toUtf8).toList();
  }

  public static List<Bytes> rawBodies(MessageStore store, String queue) {
    List<Bytes> bodies = new ArrayList<>();
    PageRequest request = PageRequest.first(100);
    while (true) {
      Page<StoredMessage> page = store.browse(Destination.queue(queue), request);
      for (StoredMessage message : page.items()) {
        bodies.add(store.readBody(message));
        request = PageRequest.after(message.position().sequence(), 100);
      }
      if (!page.more()) {
        return bodies;
      }
    }
  }
}
