package io.levee.faults.shared;

import io.levee.engine.IndexType;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** An embedded store, which has only its own lock. */
final class EmbeddedOwner implements Owner {

  private static final long RETRY_MILLIS = 1_000;
  private static final int PAGE = 500;

  private final MessageStore store;

  /** Waits until no other process has the store open. */
  EmbeddedOwner(Path directory, String index) throws InterruptedException {
    store =
        open(
            directory,
            StoreOptions.DEFAULT
                .withIndex(IndexType.parse(index))
                .withWriteBufferBytes(WRITE_BUFFER_BYTES));
    store.declare(Destination.queue(WORK));
    store.declare(Destination.queue(RESTING));
  }

  private static MessageStore open(Path directory, StoreOptions options)
      throws InterruptedException {
    while (true) {
      try {
        return LevelDbMessageStore.open(directory, options);
      } catch (StoreException e) {
        if (e.code() != StoreException.Code.DIRECTORY_LOCKED) {
          throw e;
        }
        Report.WAITING.print(e.getMessage());
        Thread.sleep(RETRY_MILLIS);
      }
    }
  }

  @Override
  public List<byte[]> browse(String queue) {
    return browse(Destination.queue(queue));
  }

  private List<byte[]> browse(Destination queue) {
    List<byte[]> bodies = new ArrayList<>();
    List<StoredMessage> page = store.browse(queue, PageRequest.first(PAGE)).items();
    while (!page.isEmpty()) {
      page.forEach(message -> bodies.add(store.readBody(message).toArray()));
      long last = page.get(page.size() - 1).position().sequence();
      page = store.browse(queue, PageRequest.after(last, PAGE)).items();
    }
    return bodies;
  }

  /** The load declares two queues, so any other one holds dead letters. */
  @Override
  public List<byte[]> deadLetters() {
    return store.destinations().stream()
        .map(info -> info.destination())
        .filter(queue -> !List.of(WORK, RESTING).contains(queue.name()))
        .flatMap(queue -> browse(queue).stream())
        .toList();
  }

  @Override
  public void send(String queue, byte[] body) {
    StoreTransaction transaction = store.begin();
    transaction.enqueue(Destination.queue(queue), Message.of(Bytes.EMPTY, Bytes.copyOf(body)));
    transaction.commit();
  }

  @Override
  public void consume(Consumer<byte[]> receiver) {
    StoredMessage oldest =
        store.browse(Destination.queue(WORK), PageRequest.first(1)).items().get(0);
    receiver.accept(store.readBody(oldest).toArray());
    StoreTransaction transaction = store.begin();
    transaction.acknowledge(oldest.position());
    transaction.commit();
  }

  @Override
  public boolean hasStopped() {
    return !store.status().failure().isEmpty();
  }

  @Override
  public void close() {
    store.close();
  }
}
