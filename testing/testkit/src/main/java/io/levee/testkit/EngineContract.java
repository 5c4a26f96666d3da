package io.levee.testkit;

import io.levee.engine.Engine;
import io.levee.testkit.contract.engine.EngineConcurrencyContract;
import io.levee.testkit.contract.engine.EngineEntryContract;
import io.levee.testkit.contract.engine.EngineLifecycleContract;
import io.levee.testkit.contract.engine.EngineScanContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;

/**
 * The tests that every {@link Engine} must pass, with one nested class per feature. Extend it and
 * implement {@link #open}.
 */
public abstract class EngineContract {

  /** Constructor for subclasses. */
  protected EngineContract() {}

  /**
   * Opens an engine on the data that earlier engines left in {@code directory}. Those are closed,
   * and the first call finds no data. The engine must have exclusive use of the directory.
   */
  protected abstract Engine open(Path directory);

  @Nested
  class Entries extends EngineEntryContract {
    @Override
    public Engine open(Path directory) {
      return EngineContract.this.open(directory);
    }
  }

  @Nested
  class Scans extends EngineScanContract {
    @Override
    public Engine open(Path directory) {
      return EngineContract.this.open(directory);
    }
  }

  @Nested
  class Lifecycle extends EngineLifecycleContract {
    @Override
    public Engine open(Path directory) {
      return EngineContract.this.open(directory);
    }
  }

  @Nested
  class Concurrency extends EngineConcurrencyContract {
    @Override
    public Engine open(Path directory) {
      return EngineContract.this.open(directory);
    }
  }
}
