package io.levee.engine;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Hands every call on to another engine. Who adds something to an engine extends this and overrides
 * what it is about.
 */
public abstract class ForwardingEngine implements Engine {

  private final Engine engine;

  /** Before {@code engine}, which it closes when it is closed. */
  protected ForwardingEngine(Engine engine) {
    this.engine = requireNonNull(engine, "engine");
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return engine.get(key);
  }

  @Override
  public boolean scan(KeyRange range, ScanVisitor visitor) {
    return engine.scan(range, visitor);
  }

  @Override
  public void write(Batch batch, Durability durability) {
    engine.write(batch, durability);
  }

  @Override
  public void compact(KeyRange range) {
    engine.compact(range);
  }

  @Override
  public void reclaimSpace() {
    engine.reclaimSpace();
  }

  @Override
  public void checkpointTo(Path directory) {
    engine.checkpointTo(directory);
  }

  @Override
  public long approximateSizeBytes(KeyRange range) {
    return engine.approximateSizeBytes(range);
  }

  @Override
  public long diskBytes() {
    return engine.diskBytes();
  }

  @Override
  public long usableDiskBytes() {
    return engine.usableDiskBytes();
  }

  @Override
  public <T> Optional<T> service(Class<T> type) {
    return engine.service(type);
  }

  @Override
  public void close() {
    engine.close();
  }
}
