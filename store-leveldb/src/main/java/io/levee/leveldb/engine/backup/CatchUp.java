package io.levee.leveldb.engine.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.engine.EngineException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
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
    SpoolClient client = new SpoolClient(store, Purpose.BACKUP, Spool.TIMEOUT, Spool.CATCH_UP);
    try (client) {
      byte[] answer = client.take(0);
      if (answer.length == 0 || answer[0] != Spool.CAUGHT_UP) {
        return Optional.of("The node runs a release that cannot ask its leader; upgrade it.");
      }
      return Optional.of(new String(answer, 1, answer.length - 1, UTF_8))
          .filter(reason -> !reason.isEmpty());
    } catch (IOException e) {
      throw client.failure(e);
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.CLOSED) {
        throw e;
      }
      return Optional.of(NOT_RUNNING);
    }
  }

  void answer(Spool spool) throws IOException {
    spool.writePart(0, ((char) Spool.CAUGHT_UP + await().orElse("")).getBytes(UTF_8));
  }
}
