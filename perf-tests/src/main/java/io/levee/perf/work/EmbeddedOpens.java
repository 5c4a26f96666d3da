package io.levee.perf.work;

import io.levee.perf.result.Setting;
import io.levee.store.Destination;
import io.levee.store.Message;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * Opens the backlog that the previous process filled, and reads the first message, so that lazy
 * recovery counts. With {@code recentMessages}, that process then sends those and leaves the store
 * open for the kill. Unlike {@link StoreBacklogs}, this opens the store in a warm JVM.
 */
final class EmbeddedOpens extends EmbeddedBacklogs {
  private static final Destination QUEUE = QueueStore.queue(0);
  private static final int WARM_UP_MESSAGES = 20_000;
  private static final int BATCH = 100;

  private final int recentMessages;
  private QueueStore leftOpen;

  EmbeddedOpens(String peer, Path directory, Setting setting) {
    super(peer, directory, setting);
    recentMessages = setting.get("recentMessages", 0);
  }

  @Override
  public void prepare() throws Exception {
    StoredFiles.delete(directory);
    fill();
    if (recentMessages > 0) {
      leftOpen = open();
      Supplier<Message> producer = leftOpen.producer(0);
      for (long left = recentMessages; left > 0; left -= BATCH) {
        leftOpen.send(QUEUE, producer, Math.min(left, BATCH)).commit();
      }
    }
  }

  /** Warms up on another store, because only the first open has something to recover. */
  @Override
  public boolean ready() throws Exception {
    Path scratch = directory.resolveSibling(directory.getFileName() + "-warm-up");
    try (QueueStore store = new QueueStore(scratch, bodies)) {
      store.load(QUEUE, Math.min(messages, WARM_UP_MESSAGES));
    }
    try (QueueStore store = new QueueStore(scratch, bodies)) {
      store.drain(QUEUE, sequence -> false);
    }
    StoredFiles.delete(scratch);
    return true;
  }

  @Override
  public Done turn(double seconds) throws Exception {
    long begin = System.nanoTime();
    double took;
    try (QueueStore store = open()) {
      store.read(QUEUE, 0, 1);
      took = secondsSince(begin);
      store.expectWaiting(messages + recentMessages);
    }
    prepare(); // for the next round
    return Done.of(1, took, 0).with("open_ms", took * 1e3);
  }

  /** The kill must not wait until the store has checkpointed the recent messages. */
  @Override
  public boolean rests() {
    return false;
  }

  @Override
  public void close() {
    if (leftOpen != null) {
      leftOpen.close();
    }
  }
}
