package io.levee.leveldb.engine.backup;

import io.levee.engine.EngineException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * An engine's service that has a cluster's node apply everything that its cluster has confirmed.
 * Other processes call it through a {@link Spool}. Thread-safe.
 */
public final class CatchUp {

  static final String NOT_RUNNING = "The node is stopped, starting or recovering.";

  private volatile Supplier<Optional<String>> node = () -> Optional.of(NOT_RUNNING);

  CatchUp() {}

  /** Sets what implements {@link #await}. It must return well within {@link Spool#TIMEOUT}. */
  public void attach(Supplier<Optional<String>> await) {
    node = await;
  }

  /** Waits for all that was confirmed before the call. Returns the reason if that fails. */
  Optional<String> await() {
    return node.get();
  }

  /** As {@link #await}, for the store that another process has open. */
  static Optional<String> await(Path store) {
    SpoolClient client = new SpoolClient(store, Purpose.CATCH_UP, Spool.TIMEOUT, Set.of());
    try (client) {
      return Optional.of(client.answer(0, false).readUTF()).filter(reason -> !reason.isEmpty());
    } catch (IOException | IllegalArgumentException e) {
      throw client.failure(e);
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.CLOSED) {
        throw e;
      }
      return Optional.of(NOT_RUNNING);
    }
  }
}
