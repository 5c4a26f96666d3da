package io.levee.faults.repair;

import io.levee.engine.IndexType;
import io.levee.faults.check.Stores;
import io.levee.faults.harness.Option;
import io.levee.faults.harness.Options;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Topology;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Directories;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A store with a backlog in four queues, beside a queue that is consumed. Header and body of a
 * message follow from its number, so the sample knows what a repaired store should hold.
 */
public final class RepairSample implements Topology {

  private static final int FULL_MESSAGES = 100_000;

  /** A smaller store gets smaller files, so that it has as many of each kind. */
  public static final Option MESSAGES = Option.count("--messages", FULL_MESSAGES, "in each store");

  /** Each shape, closed and killed. */
  public static final int VARIANTS = 2 * Shape.values().length;

  /** The sizes of the bodies, which are random bytes. */
  enum Shape {
    /** Every message stays in the commit log. */
    KIBIBYTE(1024, 1024),
    /** Only in the index once the commit log has moved on. */
    SMALL(100, 100),
    /** In the index, in the commit log, and a few with a chunk of their own. */
    MIXED(20, 4500),
    /** So small that 4 KiB of a table are the only copy of more than 100 messages. */
    TINY(8, 8);

    private final int least;
    private final int most;

    Shape(int least, int most) {
      this.least = least;
      this.most = most;
    }

    /** What a message takes in a file at least: its random bytes, its checksum and its lengths. */
    int leastStoredBytes() {
      return least + Long.BYTES + Integer.BYTES + 5;
    }
  }

  /** What a store holds of the sample. */
  record Contents(BitSet missing, int consumedAgain, int misplaced) {}

  private static final int QUEUES = 4;
  private static final int CONSUMED_EVERY = 5;
  private static final int CONSUMER_LAG = 300;
  private static final int COPY_ATTEMPTS = 20;

  private final Shape shape;
  private final Path directory;
  private final StoreOptions options;
  private final boolean killed;
  private final BitSet live = new BitSet();
  private final BitSet consumed = new BitSet();

  /** A killed sample is a copy that was taken while the store was open. */
  RepairSample(Path directory, StoreOptions options, Shape shape, boolean killed) {
    this.directory = directory;
    this.options = options;
    this.shape = shape;
    this.killed = killed;
  }

  /** Writes the store of a series in this process, so {@code --checkout} has no effect. */
  public static RepairSample create(Run run) throws IOException {
    int messages = run.options().number(MESSAGES);
    StoreOptions options =
        StoreOptions.DEFAULT
            .withDiskReserveBytes(0)
            .withWriteBufferBytes(
                StoreOptions.DEFAULT.writeBufferBytes() * messages / FULL_MESSAGES);
    RepairSample sample =
        new RepairSample(
            run.directory().resolve("store"),
            run.options()
                .optional(Options.INDEX)
                .map(IndexType::parse)
                .map(options::withIndex)
                .orElse(options),
            Shape.values()[run.number() % VARIANTS / 2],
            run.number() % 2 == 1);
    sample.write(messages, run.random());
    return sample;
  }

  void write(int messages, SplittableRandom random) throws IOException {
    Path running = killed ? directory.resolveSibling("running") : directory;
    try (MessageStore store = LevelDbMessageStore.open(running, options)) {
      fill(store, messages, random);
      store.flush();
      if (killed) {
        copyWhileOpen(running);
      }
    }
    Directories.delete(directory.resolveSibling("running"));
  }

  @Override
  public String toString() {
    return shape + (killed ? ", killed" : ", closed");
  }

  StoreOptions options() {
    return options;
  }

  Shape shape() {
    return shape;
  }

  Path directory() {
    return directory;
  }

  private void fill(MessageStore store, int messages, SplittableRandom random) {
    for (int number = 0; number <= QUEUES; number++) {
      store.declare(queueOf(number));
    }
    Deque<Position> positions = new ArrayDeque<>();
    Deque<Integer> numbers = new ArrayDeque<>();
    for (int next = 0, stored = 0; stored < messages; stored = live.cardinality()) {
      int count = Math.min(messages - stored, 1 << random.nextInt(11));
      StoreTransaction transaction = store.begin();
      for (int number = next; number < next + count; number++) {
        transaction.enqueue(queueOf(number), message(number));
      }
      while (positions.size() > CONSUMER_LAG) {
        transaction.consume(positions.poll());
        live.clear(numbers.peek());
        consumed.set(numbers.poll());
      }
      Receipt receipt = transaction.commit(CommitDurability.BUFFERED);
      for (int i = 0; i < count; i++, next++) {
        live.set(next);
        if (next % CONSUMED_EVERY == QUEUES) {
          positions.add(receipt.outcomes().get(i).position().orElseThrow());
          numbers.add(next);
        }
      }
    }
  }

  /** Background work goes on meanwhile, so it copies until the files have held still. */
  private void copyWhileOpen(Path running) throws IOException {
    for (int attempt = 0; attempt < COPY_ATTEMPTS; attempt++) {
      try {
        List<String> before = listing(running);
        Directories.copy(running, directory);
        if (before.equals(listing(running)) && read(directory).missing().isEmpty()) {
          return;
        }
      } catch (NoSuchFileException changed) {
        Directories.delete(directory);
      } catch (UncheckedIOException e) {
        if (!(e.getCause() instanceof NoSuchFileException)) {
          throw e;
        }
        Directories.delete(directory);
      }
    }
    throw new IOException("The files in " + running + " did not hold still for a copy");
  }

  /** The name, length and time of everything in a directory. */
  static List<String> listing(Path root) throws IOException {
    List<String> listing = new ArrayList<>();
    for (Path name : Directories.list(root)) {
      Path file = root.resolve(name);
      boolean regular = Files.isRegularFile(file);
      listing.add(name + (regular ? " " + Files.size(file) + Files.getLastModifiedTime(file) : ""));
    }
    return listing;
  }

  /** Reads every message in {@code store}. A changed or doubled one makes the round bad. */
  Contents read(Path store) {
    BitSet found = new BitSet();
    int misplaced = 0;
    try (MessageStore opened = LevelDbMessageStore.openReadOnly(store, StoreOptions.DEFAULT)) {
      for (DestinationInfo info : opened.destinations()) {
        int previous = -1;
        for (StoredMessage message : Stores.messages(opened, info)) {
          int number = ByteBuffer.wrap(message.header().toArray()).getInt(Long.BYTES);
          boolean intact = opened.readBody(message).equals(Bytes.copyOf(body(number)));
          if (found.get(number) || number <= previous || !intact) {
            Finding finding =
                found.get(number)
                    ? Finding.DOUBLED
                    : intact ? Finding.OUT_OF_ORDER : Finding.ALTERED;
            throw finding.failure("Message " + number + " at " + message.position());
          }
          found.set(number);
          misplaced += info.destination().equals(queueOf(number)) ? 0 : 1;
          previous = number;
        }
      }
    }
    BitSet missing = (BitSet) live.clone();
    missing.andNot(found);
    found.and(consumed);
    return new Contents(missing, found.cardinality(), misplaced);
  }

  /** Random bytes at the start of the header, which survive compression. */
  long headerMark(int number) {
    return new SplittableRandom(~number).nextLong();
  }

  /** The last bytes of the body. */
  long bodyMark(int number) {
    byte[] body = body(number);
    return ByteBuffer.wrap(body).getLong(body.length - Long.BYTES);
  }

  private Message message(int number) {
    byte[] header = ByteBuffer.allocate(12).putLong(headerMark(number)).putInt(number).array();
    return Message.of(Bytes.copyOf(header), Bytes.copyOf(body(number)))
        .withIdentity(MessageIdentity.of("p" + number % CONSUMED_EVERY, 1L + number));
  }

  private byte[] body(int number) {
    SplittableRandom random = new SplittableRandom(number);
    double spread = Math.pow((double) shape.most / shape.least, random.nextDouble());
    byte[] body = new byte[(int) (shape.least * spread)];
    random.nextBytes(body);
    return body;
  }

  private static Destination queueOf(int number) {
    return Destination.queue("q" + number % CONSUMED_EVERY);
  }
}
