package io.levee.leveldb.engine.session;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.engine.backup.Rescue;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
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

  /**
   * Has the node of {@code store} catch up. Call it before the snapshot is taken.
   *
   * @param allowed whether the caller accepts a rescue
   * @return empty if the store has all that was confirmed, or is not in a node's directory
   * @throws StoreException {@code CLUSTER_UNAVAILABLE} for a rescue that is not allowed
   */
  public static Optional<Rescue> rescueUnlessCurrent(Path store, boolean allowed)
      throws IOException {
    if (!Files.isDirectory(store)
        || !Files.exists(store.toRealPath().resolveSibling(BrokerLayout.NODE_FILE))) {
      return Optional.empty();
    }
    Optional<String> obstacle = isOpen(store) ? await(store) : Optional.of(NOT_RUNNING);
    if (obstacle.isEmpty()) {
      return Optional.empty();
    }
    Rescue rescue = new Rescue(readCaughtUp(store.toRealPath().resolveSibling(Rescue.FILE)));
    return Optional.of(ifAllowed(rescue, allowed, obstacle.get()));
  }

  /** The same for a replica that this process has open, also outside its node's directory. */
  public static Optional<Rescue> rescueUnlessCurrent(Engine replica, boolean allowed) {
    return replica
        .service(CatchUp.class)
        .orElseGet(CatchUp::new)
        .await()
        .map(obstacle -> ifAllowed(new Rescue(Optional.empty()), allowed, obstacle));
  }

  private static Rescue ifAllowed(Rescue rescue, boolean allowed, String obstacle) {
    if (!allowed) {
      throw new StoreException(
          StoreException.Code.CLUSTER_UNAVAILABLE,
          ("The store is a cluster's replica and may lack confirmed commits, so it was not copied."
                  + " %s Use a running node that has a leader. To take what this node has, run"
                  + " the levee command with --rescue.")
              .formatted(obstacle));
    }
    return rescue;
  }

  private static boolean isOpen(Path store) throws IOException {
    try {
      DirectoryLock.takeForReading(store).close();
      return false;
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.LOCKED) {
        throw e;
      }
      return true;
    }
  }

  private static Optional<Instant> readCaughtUp(Path file) throws IOException {
    try {
      return Optional.of(
          Instant.parse(Files.readString(file, StandardCharsets.ISO_8859_1).strip()));
    } catch (NoSuchFileException | DateTimeParseException e) {
      return Optional.empty(); // the warning says that the age is unknown
    }
  }
}
