package io.levee.perf.work;

import io.levee.perf.result.Setting;
import io.levee.store.Destination;
import java.nio.file.Path;

/**
 * Drains {@code messages} except one in {@code keepOneIn}, and measures the disk use of the open
 * store after it has been idle for the length of a round.
 */
public final class EmbeddedReclaims extends EmbeddedWork {
  private static final Destination QUEUE = QueueStore.queue(0);

  EmbeddedReclaims(String peer, Path directory, Setting setting) {
    super(peer, directory, setting);
  }

  /** Returns the size of the headers and bodies that are kept. */
  public static double liveMegabytes(Setting setting) {
    long survivors = setting.get("messages") / setting.get("keepOneIn");
    return survivors * (Bodies.HEADER_BYTES + setting.get("bytes")) / 1e6;
  }

  @Override
  public Done turn(double seconds) throws Exception {
    int messages = setting.get("messages");
    int stride = setting.get("keepOneIn");
    try (QueueStore store = open()) {
      store.load(QUEUE, messages);
      long begin = System.nanoTime();
      store.drain(QUEUE, sequence -> sequence % stride == 0);
      Done drained = Done.of(messages, secondsSince(begin), 0);
      Thread.sleep((long) (seconds * 1_000));
      double megabytes = StoredFiles.allocatedMegabytes(directory);
      // Relocation must not have lost or changed a survivor.
      store.expectWaiting(messages / stride);
      for (long sequence = stride; sequence <= messages; sequence += stride) {
        store.read(QUEUE, sequence - 1, 1);
      }
      return drained.with("allocated_mb", megabytes);
    }
  }
}
