package io.levee.activemq.schema;

import static io.levee.activemq.schema.BrokerCollections.MIGRATION;

import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** What a migration from another kind of store records about its progress. */
public final class MigrationNotes {

  /** The key whose value is {@link #BEGUN}, and after the copy the checksum of the source. */
  public static final Bytes STATE = Bytes.utf8("state");

  public static final Bytes BEGUN = Bytes.utf8("begun");

  /** The key that exists once the source is retired. */
  public static final Bytes RETIRED = Bytes.utf8("retired");

  /**
   * The key that says what a copy found: {@link #NOTHING} or {@link #SOMETHING}. Absent before 1.2.
   */
  public static final Bytes FOUND = Bytes.utf8("found");

  public static final Bytes NOTHING = Bytes.utf8("nothing");
  public static final Bytes SOMETHING = Bytes.utf8("something");

  /** The key that names the KahaDB directories that a copy read, separated by slashes. */
  public static final Bytes READ = Bytes.utf8("read");

  private MigrationNotes() {}

  public static Optional<Bytes> read(MessageStore store, Bytes key) {
    return store.collections().find(MIGRATION).isEmpty()
        ? Optional.empty()
        : store.collections().get(MIGRATION, key);
  }

  /** Returns after the fsync. */
  public static void write(MessageStore store, Bytes key, Bytes value) {
    store.collections().declare(MIGRATION);
    StoreTransaction transaction = store.begin();
    transaction.put(MIGRATION, key, value);
    transaction.commit(CommitDurability.SYNC);
  }

  /** Where a broker moves an interrupted copy from {@code directory} before it deletes it. */
  public static Path partialOf(Path directory) {
    return directory.resolveSibling(directory.getFileName() + ".partial");
  }

  /** Whether a broker was discarding an earlier attempt in {@code directory}, which may be gone. */
  public static boolean wasRestarting(Path directory) {
    Path absolute = directory.toAbsolutePath().normalize();
    return absolute.endsWith(BrokerLayout.STORE) && Files.exists(partialOf(absolute));
  }

  /** Whether a migration into {@code store}, in {@code directory}, has begun but not ended. */
  public static boolean isIncomplete(Path directory, MessageStore store) {
    return wasRestarting(directory) || isIncomplete(store);
  }

  /** Whether {@code store} holds only part of a migration. */
  public static boolean isIncomplete(MessageStore store) {
    return read(store, STATE).equals(Optional.of(BEGUN));
  }
}
