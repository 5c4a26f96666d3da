package io.levee.leveldb;

import io.levee.engine.EngineException;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.key.CollectionRecord;
import io.levee.leveldb.key.ItemRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the note of a broker's unfinished migration among the entries of a backup. A running store
 * offers nothing but those entries.
 */
final class IncompleteMigration {

  private static final Bytes STATE = Bytes.utf8("state");
  private static final Bytes BEGUN = Bytes.utf8("begun");

  private final Set<Integer> collectionsWithNote = new HashSet<>();
  private final boolean node;

  /** Refuses at once if the broker of {@code store} was discarding an earlier attempt. */
  IncompleteMigration(Optional<Path> store) {
    Optional<Path> brokers =
        store.filter(BrokerLayout::isBrokersStore).map(path -> path.toAbsolutePath().normalize());
    // Earlier releases let a cluster start from such a store. It needs backups all the same.
    node =
        store.filter(path -> Files.exists(path.resolveSibling(BrokerLayout.NODE_FILE))).isPresent();
    if (!node
        && brokers
            .filter(path -> Files.exists(path.resolveSibling(BrokerLayout.PARTIAL_STORE)))
            .isPresent()) {
      throw refusal();
    }
  }

  /** Call in key order, in which all items precede the collections that name them. */
  void refuseIfNoted(byte[] key, byte[] value) {
    if (key[0] == KeyFamily.ITEM.tag() && !node) {
      if (Keys.userKeyOf(key).equals(STATE)
          && ItemRecord.fromBytes(key, value).value().equals(BEGUN)) {
        collectionsWithNote.add(Keys.idOf(key));
      }
    } else if (key[0] == KeyFamily.COLLECTION.tag()
        && collectionsWithNote.contains(Keys.idOf(key))
        && CollectionRecord.fromBytes(key, value)
            .name()
            .equals(BrokerLayout.MIGRATION_COLLECTION)) {
      throw refusal();
    }
  }

  private static EngineException refusal() {
    return new EngineException(
        EngineException.Code.DIRECTORY,
        "The store holds an incomplete migration, so it was not backed up. Let the"
            + " broker finish the migration. Until then, the old store has every message.");
  }
}
