package io.levee.leveldb.commit;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.engine.WritePipeline;
import io.levee.engine.WritePipeline.PendingWrite;
import java.util.Optional;

/** Makes a store overlap its syncs on any disk. Subclasses can hold or fail them. */
public class OverlappingEngine extends ForwardingEngine {

  private final WritePipeline real;

  public OverlappingEngine(Engine engine) {
    super(engine);
    this.real = engine.pipeline().orElseThrow();
  }

  protected PendingWrite begin(Batch batch, Durability durability) {
    return real.begin(batch, durability);
  }

  protected void afterPlannerRead() {}

  @Override
  public <T> Optional<T> service(Class<T> type) {
    return type == SyncPolicy.class
        ? Optional.of(type.cast(SyncPolicy.alwaysOverlapping()))
        : super.service(type);
  }

  @Override
  public Optional<WritePipeline> pipeline() {
    return Optional.of(
        new WritePipeline() {
          @Override
          public PendingWrite begin(Batch batch, Durability durability) {
            return OverlappingEngine.this.begin(batch, durability);
          }

          @Override
          public Optional<byte[]> get(byte[] key) {
            Optional<byte[]> value = real.get(key);
            afterPlannerRead();
            return value;
          }

          @Override
          public boolean scan(KeyRange range, ScanVisitor visitor) {
            return real.scan(range, visitor);
          }
        });
  }
}
