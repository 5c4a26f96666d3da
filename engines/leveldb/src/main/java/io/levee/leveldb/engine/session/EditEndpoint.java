package io.levee.leveldb.engine.session;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * An engine's service that passes the edits of other processes to the store above it, one at a
 * time. To the engine, an edit and its result are only bytes. Thread-safe.
 */
public final class EditEndpoint {

  /** Applies edits. */
  public interface Handler {

    /** Must change nothing more once {@code wanted} is false: the client has given up. */
    byte[] apply(byte[] edit, BooleanSupplier wanted);
  }

  private final Path directory;
  private final AtomicReference<Handler> handler = new AtomicReference<>();
  private volatile Supplier<String> refusal =
      () -> "The store is starting or stopping, or a tool has it open. Try again later.";

  public EditEndpoint(Path directory) {
    this.directory = directory;
  }

  /** The store's directory. */
  public Path directory() {
    return directory;
  }

  /** Replaces the handler. */
  public void attach(Handler next) {
    handler.set(next);
  }

  /** Removes {@code former}, unless it was replaced. */
  public void detach(Handler former) {
    handler.compareAndSet(former, null);
  }

  /** Sets what a client is told while there is no handler. */
  public void refuseWith(Supplier<String> reason) {
    refusal = reason;
  }

  synchronized byte[] apply(byte[] edit, BooleanSupplier wanted) {
    Handler current = handler.get();
    if (current == null) {
      throw new EngineException(Code.READ_ONLY, refusal.get());
    }
    return current.apply(edit, wanted);
  }
}
