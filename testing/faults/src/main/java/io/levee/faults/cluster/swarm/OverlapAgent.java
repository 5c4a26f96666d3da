package io.levee.faults.cluster.swarm;

import static io.levee.faults.system.PrivateFields.field;
import static io.levee.faults.system.PrivateFields.read;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.engine.WritePipeline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.activemq.store.PersistenceAdapter;

/**
 * The broker's side of {@link Overlap}. The store decides from commit times whether batches
 * overlap, and backs off on a busy machine. It has no setting for that, so this uses its private
 * fields.
 */
final class OverlapAgent {

  private static final long POLL_MILLIS = 25;

  private static volatile PersistenceAdapter adapter;

  private final Path directory = Path.of(System.getProperty(Overlap.DIRECTORY_PROPERTY));
  private final ByteBuffer counters;

  private OverlapAgent() throws IOException {
    Path file = Overlap.counters(directory, ProcessHandle.current());
    try (FileChannel channel = FileChannel.open(file, CREATE, READ, WRITE)) {
      counters = channel.map(FileChannel.MapMode.READ_WRITE, 0, Overlap.COUNTER_BYTES);
    }
    counters.putInt(Overlap.IN_FLIGHT, 0); // an earlier process may have had this id
  }

  /** Turns to the store of the process's newest broker. */
  static synchronized void watch(PersistenceAdapter newest) throws IOException {
    boolean first = adapter == null;
    adapter = newest;
    if (first) {
      Thread.ofPlatform().daemon().name("overlap-agent").start(new OverlapAgent()::run);
    }
  }

  private void run() {
    try {
      while (true) {
        Object stores = read(adapter, "handle", "stores");
        if (stores != null) {
          update(read(stores, "session", "gate", "store", "parts", "committer"));
        }
        Thread.sleep(POLL_MILLIS);
      }
    } catch (ReflectiveOperationException | InterruptedException e) {
      throw new IllegalStateException("Cannot force and count overlapping batches.", e);
    }
  }

  private void update(Object committer) throws ReflectiveOperationException {
    Object writer = read(committer, "writer");
    Object pipeline = ((Optional<?>) read(writer, "pipeline")).orElseThrow();
    if (!(pipeline instanceof Counting)) {
      field(writer, "pipeline").set(writer, Optional.of(new Counting((WritePipeline) pipeline)));
    }
    Object policy = read(committer, "pipeline", "policy");
    field(policy, "forced").set(policy, Files.exists(directory.resolve(Overlap.FORCED)));
  }

  private synchronized void count(int change) {
    int inFlight = counters.getInt(Overlap.IN_FLIGHT) + change;
    counters.putInt(Overlap.IN_FLIGHT, inFlight);
    if (change > 0 && inFlight > 1) {
      counters.putInt(Overlap.OVERLAPS, counters.getInt(Overlap.OVERLAPS) + 1);
    }
  }

  /** Counts a batch from its submission to the Raft log until its outcome is known. */
  private final class Counting implements WritePipeline {
    private final WritePipeline pipeline;

    Counting(WritePipeline pipeline) {
      this.pipeline = pipeline;
    }

    @Override
    public PendingWrite begin(Batch batch, Durability durability) {
      PendingWrite write = pipeline.begin(batch, durability);
      if (batch.isEmpty()) {
        return write;
      }
      count(1);
      return () -> {
        try {
          write.confirm();
        } finally {
          count(-1);
        }
      };
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      return pipeline.get(key);
    }

    @Override
    public boolean scan(KeyRange range, ScanVisitor visitor) {
      return pipeline.scan(range, visitor);
    }
  }
}
