package io.levee.faults.space;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * The child of an {@link AgedStore}. It ages a backlog in a store with default options, drains part
 * of it, prints how many body bytes are left, and keeps the store open until its input ends.
 */
final class SpaceMain {

  static final String LIVE = "live bytes: ";

  private static final Destination FAST = Destination.queue("fast");
  private static final long BACKLOG_BYTES = 128 << 20;
  private static final int BATCH_BYTES = 1 << 20;

  /** Lets the collector move the backlog into the index. */
  private static final long AGEING_MILLIS = 20_000;

  private static final long MAX_DRAIN_NANOS = 60_000_000_000L;

  /**
   * One round's workload.
   *
   * @param fastShare the bytes of a quickly consumed queue per backlog byte in the same segments
   * @param pauseMillis between two acknowledgements; with 0, each commit acknowledges a page
   * @param drainPercent of each queue, unless a minute ends the drain first
   */
  record Shape(int queues, int bodyBytes, double fastShare, int pauseMillis, int drainPercent) {

    private static final List<Integer> QUEUES = List.of(1, 30, 1_000);
    private static final List<Integer> PAUSES = List.of(0, 20, 5_000);

    /** Any nine consecutive rounds cover all pairs of a queue count and a drain rate. */
    static Shape of(int round, SplittableRandom random) {
      int pauseMillis = PAUSES.get(round / 3 % 3);
      // A slow drain frees a measurable amount only if its messages are large.
      List<Integer> sizes =
          switch (pauseMillis) {
            case 0 -> List.of(200, 1_000, 4_000, 100_000);
            case 20 -> List.of(40_000, 100_000);
            default -> List.of(8_000_000);
          };
      return new Shape(
          QUEUES.get(round % 3),
          sizes.get(random.nextInt(sizes.size())),
          List.of(0.0, 0.9, 2.0, 2.0).get(random.nextInt(4)),
          pauseMillis,
          List.of(50, 90, 100).get(random.nextInt(3)));
    }
  }

  private final MessageStore store;
  private final Shape shape;
  private final List<Destination> queues;
  private final SplittableRandom random = new SplittableRandom(0);

  private SpaceMain(MessageStore store, Shape shape) {
    this.store = store;
    this.shape = shape;
    this.queues =
        IntStream.range(0, shape.queues()).mapToObj(n -> Destination.queue("q" + n)).toList();
  }

  /** The arguments are the history, the directory, the round and the seed of its {@link Shape}. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Shape shape =
        Shape.of(Integer.parseInt(args[2]), new SplittableRandom(Long.parseLong(args[3])));
    try (MessageStore store = LevelDbMessageStore.open(Path.of(args[1]), StoreOptions.DEFAULT)) {
      SpaceMain workload = new SpaceMain(store, shape);
      long sent = workload.fill();
      while (workload.consume(FAST, 1_000) > 0) {
        Thread.sleep(1);
      }
      Thread.sleep(AGEING_MILLIS);
      long left = sent - workload.drain(sent * shape.drainPercent() / 100);
      System.out.println(LIVE + left * shape.bodyBytes());
      System.in.readAllBytes();
    }
  }

  private long fill() {
    store.declare(FAST);
    queues.forEach(store::declare);
    long messages = BACKLOG_BYTES / shape.bodyBytes();
    long fastBytes = 0;
    for (long sent = 0; sent < messages; ) {
      StoreTransaction transaction = store.begin();
      for (long bytes = 0; bytes < BATCH_BYTES && sent < messages; bytes += shape.bodyBytes()) {
        transaction.enqueue(queues.get((int) (sent++ % queues.size())), message(shape.bodyBytes()));
      }
      for (; fastBytes < sent * shape.bodyBytes() * shape.fastShare(); fastBytes += 50_000) {
        transaction.enqueue(FAST, message(50_000));
      }
      transaction.commit(CommitDurability.BUFFERED);
    }
    return messages;
  }

  private Message message(int bodyBytes) {
    byte[] body = new byte[bodyBytes];
    random.nextBytes(body);
    return Message.of(Bytes.EMPTY, Bytes.wrap(body));
  }

  /** Takes from the queues in turn, and returns how many messages it consumed. */
  private long drain(long messages) throws InterruptedException {
    long end = System.nanoTime() + MAX_DRAIN_NANOS;
    long page = shape.pauseMillis() > 0 ? 1 : Math.max(1, Math.min(500, messages / queues.size()));
    long consumed = 0;
    for (int turn = 0; consumed < messages && System.nanoTime() < end; turn++) {
      int taken =
          consume(queues.get(turn % queues.size()), (int) Math.min(page, messages - consumed));
      consumed += taken;
      Thread.sleep(taken == 0 ? 0 : shape.pauseMillis());
    }
    return consumed;
  }

  private int consume(Destination queue, int limit) {
    List<StoredMessage> page = store.browse(queue, PageRequest.first(limit)).items();
    StoreTransaction transaction = store.begin();
    page.forEach(message -> transaction.acknowledge(message.position()));
    transaction.commit(CommitDurability.BUFFERED);
    return page.size();
  }
}
