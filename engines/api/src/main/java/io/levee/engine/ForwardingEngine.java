package io.levee.engine;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import java.util.Optional;

/**
 * A base class for engine decorators. It forwards every call except {@link #pipeline} to another
 * engine; a subclass overrides the calls that it changes.
 */
public abstract class ForwardingEngine implements Engine {

  private final Engine engine;

  /** Creates a decorator of {@code engine}. Closing the decorator closes {@code engine}. */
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
