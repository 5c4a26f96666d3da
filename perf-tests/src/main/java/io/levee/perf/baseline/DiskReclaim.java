package io.levee.perf.baseline;

import io.levee.store.Destination;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Measures the disk use of an open, idle store after most of its backlog is drained.
 *
 * @param stride one message in this many survives
 * @param scale the size of the run
 */
record DiskReclaim(int stride, Scale scale) {

  /** Headers and bodies of the survivors. */
  double liveMegabytes() {
    return survivors() * (Bodies.HEADER_BYTES + Bodies.SMALL_BYTES) / 1e6;
  }

  /** Returns allocated megabytes. Calls {@code ready} when the idle wait starts. */
  double run(Path directory, Runnable ready) throws IOException, InterruptedException {
    try (QueueStore store = new QueueStore(directory, Bodies.small())) {
      Destination queue = QueueStore.queue(0);
      store.load(queue, messages());
      store.drain(queue, sequence -> sequence % stride == 0);
      ready.run();
      Thread.sleep(scale.seconds(60).toMillis());
      double megabytes = StoreFiles.allocatedMegabytes(directory);
      // Relocation must not have lost or changed a survivor.
      store.expectWaiting(survivors());
      for (long sequence = stride; sequence <= messages(); sequence += stride) {
        store.read(queue, sequence - 1, 1);
      }
      return megabytes;
    }
  }

  private long messages() {
    return scale.messages(300_000);
  }

  private long survivors() {
    return messages() / stride;
  }
}
