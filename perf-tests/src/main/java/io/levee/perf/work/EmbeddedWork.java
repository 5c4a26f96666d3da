package io.levee.perf.work;

import io.levee.perf.process.ProcessActivity;
import io.levee.perf.result.Setting;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Work on the embedded store, for {@code levee perf baseline}. Each round opens and closes the
 * store, and compares every message that it reads with what was sent.
 *
 * <p>Subclasses and all that they call also run on the build of commit 211d4ec, so they may use
 * only public API that it has.
 */
abstract class EmbeddedWork implements Work {
  /** A smaller store is only a functional check, and does not wait for background work. */
  private static final int MIN_MEASURED_MESSAGES = 1_000;

  final Path directory;
  final Setting setting;
  final int bodyBytes;
  final Bodies bodies;

  EmbeddedWork(String peer, Path directory, Setting setting) {
    if (!peer.equals("levee")) {
      throw new IllegalArgumentException(
          "the peer '%s' has no embedded store; use 'levee' or 'baseline'".formatted(peer));
    }
    this.directory = directory;
    this.setting = setting;
    this.bodyBytes = setting.get("bytes");
    this.bodies = new Bodies(bodyBytes, setting.get("json", 0) > 0);
  }

  @Override
  public void prepare() throws Exception {}

  /** Deletes the last round's store. */
  @Override
  public boolean ready() throws Exception {
    StoredFiles.delete(directory);
    return true;
  }

  @Override
  public final boolean isCountedWhole() {
    return false;
  }

  @Override
  public void close() {}

  final QueueStore open() {
    return new QueueStore(directory, bodies);
  }

  /** Waits for the background work of a store with this many messages. */
  static void settle(long messages) throws IOException, InterruptedException {
    if (messages >= MIN_MEASURED_MESSAGES) {
      ProcessActivity.settle();
    }
  }

  /**
   * Splits a long warm-up into several passes, so that the JIT recompiles what opening and closing
   * a store has deoptimized.
   */
  final Plan timed(double seconds) {
    return Plan.seconds(Math.min(seconds, setting.get("passSeconds", 4)));
  }

  static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
