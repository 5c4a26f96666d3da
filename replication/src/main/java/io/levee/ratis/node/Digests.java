package io.levee.ratis.node;

import io.levee.ratis.control.ControlException;
import io.levee.ratis.log.ReplicaStore;
import io.levee.store.cluster.Verification.Digest;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/** Hashes the store in the background, for {@code verify}. A new request replaces the last one. */
final class Digests {

  private record Run(long index, CompletableFuture<Digest> result) {}

  private final ReplicaStore store;
  private final Executor threads;
  private volatile Run last;
  private volatile boolean stopped;

  Digests(ReplicaStore store, Executor threads) {
    this.store = store;
    this.threads = threads;
  }

  /** Called between two log entries. Returns as soon as the next one cannot change the result. */
  void start(long index) {
    Run run = new Run(index, new CompletableFuture<>());
    last = run;
    CompletableFuture<Void> begun = new CompletableFuture<>();
    threads.execute(() -> {
      try {
        run.result().complete(hash(run, begun));
      } catch (RuntimeException | Error e) {
        run.result().completeExceptionally(e);
      } finally {
        begun.complete(null);
      }
    });
    begun.join();
  }

  private Digest hash(Run run, CompletableFuture<Void> begun) {
    MessageDigest sha = sha256();
    long[] keysAndBytes = new long[2];
    ByteBuffer lengths = ByteBuffer.allocate(2 * Integer.BYTES);
    boolean whole =
        store.scanAll(
            entry -> begun.complete(null),
            (key, value) -> {
              sha.update(lengths.clear().putInt(key.length).putInt(value.length).array());
              sha.update(key);
              sha.update(value);
              keysAndBytes[0]++;
              keysAndBytes[1] += key.length + value.length;
              return !stopped && last.index() == run.index();
            });
    if (!whole) {
      throw new ControlException("The node was stopped.");
    }
    return new Digest(HexFormat.of().formatHex(sha.digest()), keysAndBytes[0], keysAndBytes[1]);
  }

  /** Empty while the result is still to come. */
  Optional<Digest> at(long index) {
    // Read first, because a run starts before the next entry is applied.
    boolean passed = store.snapshot().index() >= index || store.applied().index() > index;
    Run run = last;
    if (run != null && run.index() == index) {
      try {
        return Optional.ofNullable(run.result().getNow(null));
      } catch (CompletionException e) {
        throw new ControlException("Cannot read the store: " + e.getCause().getMessage(), e);
      }
    }
    if (run != null && run.index() > index) {
      throw new ControlException("A later verification has replaced this one. Run it again.");
    }
    if (passed) {
      throw new ControlException("It has restarted or copied the store meanwhile. Run it again.");
    }
    return Optional.empty();
  }

  void stop() {
    stopped = true;
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every JDK has SHA-256", e);
    }
  }
}
