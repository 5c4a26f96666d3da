package io.levee.leveldb.engine;

import io.levee.engine.Batch;
import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.index.Index;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The real index, with a hook before each write that can look, wait or throw. */
public final class ScriptedIndex implements Index {

  public volatile Consumer<Batch> beforeWrite = batch -> {};
  volatile boolean losesWrites;
  volatile LongSupplier progress = () -> 0;

  /** Completed when a write has begun to wait in {@link #pause}. */
  final CompletableFuture<Void> paused = new CompletableFuture<>();

  final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final CompletableFuture<Void> resumed = new CompletableFuture<>();
  private Index index;

  public SteppedEngine open(Path directory) {
    return open(directory, TestStore.options());
  }

  public SteppedEngine open(Path directory, EngineOptions options) {
    return SteppedEngine.open(directory, options, this::wrap);
  }

  Engine openWithThreads(Path directory, Duration stallTime) {
    return new Opening(directory, TestStore.options(), this::wrap, stallTime, Scheduler.SYSTEM)
        .readWrite(true, view -> {})
        .engine();
  }

  private Index wrap(Index real) {
    index = real;
    return this;
  }

  /** For {@link #beforeWrite}: waits until {@link #resume}. */
  void pause() {
    paused.complete(null);
    resumed.join();
  }

  void resume() {
    resumed.complete(null);
  }

  @Override
  public void write(Batch batch) {
    beforeWrite.accept(batch);
    if (!losesWrites) {
      index.write(batch);
    }
  }

  @Override
  public void compact(KeyRange range) {
    index.compact(range);
  }

  @Override
  public long progress() {
    return progress.getAsLong();
  }

  @Override
  public void abandon() {
    index.abandon();
  }

  @Override
  public byte[] get(byte[] key) {
    return index.get(key);
  }

  @Override
  public Cursor cursor(KeyRange range) {
    return index.cursor(range);
  }

  @Override
  public long approximateSizeBytes(KeyRange range) {
    return index.approximateSizeBytes(range);
  }

  @Override
  public void close() {
    index.close();
    closed.complete(null);
  }
}
