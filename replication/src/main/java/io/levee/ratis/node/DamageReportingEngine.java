package io.levee.ratis.node;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Tells the node about damage that any user of its store meets. */
final class DamageReportingEngine extends ForwardingEngine {

  private final Consumer<String> onDamage;

  DamageReportingEngine(Engine engine, Consumer<String> onDamage) {
    super(engine);
    this.onDamage = onDamage;
  }

  /** Describes the damage that caused {@code failure}, if damage did. */
  static Optional<String> damageIn(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof EngineException e && e.code() == EngineException.Code.CORRUPT) {
        // The engine's advice is to repair, but the other nodes have a whole copy.
        return Optional.of(
            "its store is damaged ("
                + e.detail().replaceFirst("(?s)[.;]? (put it back|[Rr]un 'levee repair').*", "")
                + ")");
      }
    }
    return Optional.empty();
  }

  private <T> T call(Supplier<T> call) {
    try {
      return call.get();
    } catch (EngineException e) {
      damageIn(e).ifPresent(onDamage);
      throw e;
    }
  }

  private void run(Runnable call) {
    call(() -> {
      call.run();
      return null;
    });
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return call(() -> super.get(key));
  }

  @Override
  public boolean scan(KeyRange range, ScanVisitor visitor) {
    return call(() -> super.scan(range, visitor));
  }

  @Override
  public void write(Batch batch, Durability durability) {
    run(() -> super.write(batch, durability));
  }

  @Override
  public void compact(KeyRange range) {
    run(() -> super.compact(range));
  }

  @Override
  public void reclaimSpace() {
    run(super::reclaimSpace);
  }

  @Override
  public void checkpointTo(Path directory) {
    run(() -> super.checkpointTo(directory));
  }
}
