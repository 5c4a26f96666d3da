package io.levee.leveldb;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.damage.LeftOut;
import io.levee.leveldb.engine.backup.BackupManifest;
import io.levee.leveldb.engine.backup.BackupWriter;
import io.levee.leveldb.engine.backup.ContentAddressedPiece;
import io.levee.leveldb.engine.backup.PieceId;
import io.levee.leveldb.engine.backup.Rescue;
import io.levee.leveldb.engine.backup.Snapshot;
import io.levee.leveldb.engine.backup.SourceDirectory;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.key.CollectionRecord;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.ItemRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyText;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.recovery.Recovery;
import io.levee.store.Bytes;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Writes one snapshot into a backup directory, if it is intact and may replace what is there. */
final class BackupRun implements Snapshot.Receiver {

  private static final byte[] FORMAT_KEY = Keys.store(FormatRecord.NAME);
  private static final byte[] HEAD_KEY = Keys.store(HeadRecord.NAME);

  private final Path destination;
  private final BackupWriter writer;
  private final ProgressListener progress;
  private final List<PieceId> pieces = new ArrayList<>();
  private final IncompleteMigration migration;

  /** By the name of the piece, also for those of the previous backup. */
  private final Map<String, List<String>> leftOut = new HashMap<>();

  private FormatRecord format;
  private HeadRecord head;
  private long expectedBytes;
  private long bytes;
  private long copiedBytes;

  private BackupRun(
      Path destination,
      BackupWriter writer,
      IncompleteMigration migration,
      ProgressListener progress) {
    this.migration = migration;
    this.destination = destination;
    this.writer = writer;
    this.progress = progress;
  }

  /**
   * What is backed up.
   *
   * @param directory as the caller named it; empty for a store on an engine of the caller's
   * @param warnings what opening it found
   */
  record Source(
      Snapshot snapshot, Optional<Path> directory, List<String> warnings, Optional<Rescue> rescue) {
    Source(Snapshot snapshot, Optional<Path> directory, List<String> warnings) {
      this(snapshot, directory, warnings, Optional.empty());
    }
  }

  static BackupInfo run(Source source, Path destination, Instant now, ProgressListener progress)
      throws IOException {
    return run(source, source.directory(), destination, now, progress);
  }

  /**
   * The backup is no more open than {@code original}, which is known for a cluster's leader too.
   */
  static BackupInfo run(
      Source source,
      Optional<Path> original,
      Path destination,
      Instant now,
      ProgressListener progress)
      throws IOException {
    List<String> warnings = new ArrayList<>(source.warnings());
    Optional<String> broker = Optional.empty();
    String index = "";
    IncompleteMigration migration =
        new IncompleteMigration(source.directory().map(BrokerLayout::storeIn));
    if (source.directory().isPresent()) {
      broker = BrokerLayout.brokerOf(source.directory().get());
      SourceDirectory files = SourceDirectory.of(BrokerLayout.storeIn(source.directory().get()));
      index = files.index().id();
      if (files.format1()) {
        warnings.add(
            "The store has storage format 1, but its backup restores as format 2. To be able to"
                + " return to the older release, also copy the store's directory.");
      }
    }
    try (BackupWriter writer = BackupWriter.open(destination, original)) {
      BackupRun run = new BackupRun(destination, writer, migration, progress);
      run.copy(source.snapshot(), writer.verifyPieces(progress, warnings, run::noteLeftOut));
      run.pieces.forEach(piece -> warnings.addAll(run.leftOut.get(piece.name())));
      BackupManifest manifest =
          new BackupManifest(
              run.format.storeId(),
              run.head.commitNumber(),
              now,
              index,
              broker,
              run.pieces,
              source.rescue());
      writer.commit(manifest);
      return info(manifest, run.copiedBytes, warnings);
    }
  }

  static BackupInfo info(BackupManifest manifest, long copiedBytes, List<String> warnings) {
    return new BackupInfo(
        manifest.storeId(),
        manifest.commitNumber(),
        manifest.createdAt(),
        manifest.bytes(),
        copiedBytes,
        Stream.concat(manifest.warning().stream(), warnings.stream()).toList());
  }

  /** Says that it is the store that is damaged, and not the backup. */
  static EngineException ofSource(EngineException e) {
    return e.code() == Code.CORRUPT
        ? new EngineException(
            Code.CORRUPT, "The store is damaged, so it was not backed up: " + e.detail(), e)
        : e;
  }

  private void copy(Snapshot snapshot, Set<String> known) {
    try {
      snapshot.read(known, this);
      requireStore();
    } catch (EngineException e) {
      throw ofSource(e);
    }
  }

  @Override
  public void begin(long expected) {
    expectedBytes = expected;
  }

  @Override
  public void changed(ContentAddressedPiece piece) {
    if (pieces.isEmpty()) {
      identify(piece);
    }
    piece.forEachEntry((key, value) -> {
      if (LeftOut.warning(key, value).isEmpty()) {
        requireSealed(key, value);
        migration.refuseIfNoted(key, value);
      }
    });
    noteLeftOut(piece);
    try {
      copiedBytes += writer.add(piece);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    count(piece.id());
  }

  @Override
  public void unchanged(PieceId piece) {
    if (pieces.isEmpty()) {
      identify(writer.read(piece));
    }
    count(piece);
  }

  private void noteLeftOut(ContentAddressedPiece piece) {
    leftOut.put(piece.name(), leftOutOf(piece));
  }

  static List<String> leftOutOf(ContentAddressedPiece piece) {
    List<String> warnings = new ArrayList<>();
    piece.forEachEntry((key, value) -> LeftOut.warning(key, value).ifPresent(warnings::add));
    return warnings;
  }

  private void count(PieceId piece) {
    pieces.add(piece);
    bytes += piece.length();
    progress.progress("Backing up", bytes, Math.max(bytes, expectedBytes));
  }

  private static void requireSealed(byte[] key, byte[] value) {
    if (!Seal.isIntact(key, value)) {
      throw new EngineException(
          Code.CORRUPT,
          "the value of " + KeyText.key(key) + " does not match its checksum; run levee repair");
    }
  }

  /** The store's id and commit number have the lowest keys, so the first piece has both. */
  private void identify(ContentAddressedPiece first) {
    first.forEachEntry((key, value) -> {
      if (Arrays.equals(key, FORMAT_KEY)) {
        format = FormatRecord.fromBytes(key, value);
        Recovery.requireKnown(format);
      } else if (Arrays.equals(key, HEAD_KEY)) {
        head = HeadRecord.fromBytes(key, value);
      }
    });
    requireStore();
    writer.previous().ifPresent(this::requireSuccessorOf);
  }

  private void requireStore() {
    if (format == null || head == null) {
      throw new EngineException(
          Code.DIRECTORY, "The directory has no message store's records. Check the path.");
    }
  }

  private void requireSuccessorOf(BackupManifest previous) {
    if (!previous.storeId().equals(format.storeId())) {
      throw new EngineException(
          Code.DIRECTORY,
          "%s holds a backup of another store (%s, not %s). Choose another directory."
              .formatted(destination, previous.storeId(), format.storeId()));
    }
    if (previous.commitNumber() > head.commitNumber()) {
      throw new EngineException(
          Code.DIRECTORY,
          ("The backup in %s is newer than the store (commit %d, the store is at %d), and is not"
                  + " overwritten. Choose another directory.")
              .formatted(destination, previous.commitNumber(), head.commitNumber()));
    }
  }

  /**
   * Finds the note of a broker's unfinished migration among the entries of a backup. A running
   * store offers nothing but those entries.
   */
  private static final class IncompleteMigration {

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
          store
              .filter(path -> Files.exists(path.resolveSibling(BrokerLayout.NODE_FILE)))
              .isPresent();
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
}
