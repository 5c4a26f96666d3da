package io.levee.leveldb.engine.backup;

import static java.nio.file.StandardOpenOption.READ;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** The names in a backup's directory, and verified reads of its files. */
record BackupFiles(Path directory) {

  static final String MANIFEST = "backup.manifest";
  static final String PIECES = "pieces";
  static final String UNFINISHED = "backup.new";

  /** Replaces the usual advice for {@code CORRUPT}, which is meant for stores. */
  static final String ADVICE = "Back up again or use another backup; 'levee repair' cannot fix it.";

  Path manifestFile() {
    return directory.resolve(MANIFEST);
  }

  Path pieces() {
    return directory.resolve(PIECES);
  }

  DirectoryLock lock(boolean writing) throws IOException {
    try {
      return writing ? DirectoryLock.take(directory) : DirectoryLock.takeForReading(directory);
    } catch (EngineException e) {
      throw new EngineException(
          e.code(),
          "Another backup, restore, verification or inspection is using %s. Wait for it to finish."
              .formatted(directory),
          e);
    }
  }

  Optional<BackupManifest> manifest() throws IOException {
    return Files.exists(manifestFile())
        ? Optional.of(BackupManifest.decode(Files.readAllBytes(manifestFile()), manifestFile()))
        : Optional.empty();
  }

  /** Reads a piece, or fails with {@code CORRUPT}. */
  ContentAddressedPiece read(PieceId id) {
    Path file = pieces().resolve(id.name());
    try {
      if (Files.size(file) != id.length()) {
        throw damaged(file, "has " + Files.size(file) + " bytes instead of " + id.length(), null);
      }
      ContentAddressedPiece piece = new ContentAddressedPiece(id.name(), Files.readAllBytes(file));
      Optional<String> damage = piece.damage();
      if (damage.isPresent()) {
        throw damaged(file, damage.get(), null);
      }
      return piece;
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  /** Reads one block of a piece, or fails with {@code CORRUPT}. */
  byte[] read(PieceId id, SnapshotBlock block) {
    Path file = pieces().resolve(id.name());
    byte[] bytes = new byte[block.length()];
    try (PositionalFile in = PositionalFile.open(file, READ)) {
      if (!in.read(ByteBuffer.wrap(bytes), block.offsetInPiece()) || !block.matches(bytes)) {
        throw damaged(file, "does not match its checksum", null);
      }
      return bytes;
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  private static EngineException unreadable(Path file, IOException e) {
    if (e instanceof AccessDeniedException) {
      return new EngineException(Code.DIRECTORY, "No permission to read " + file + ".", e);
    }
    return damaged(
        file, e instanceof NoSuchFileException ? "is missing" : "cannot be read (" + e + ")", e);
  }

  private static EngineException damaged(Path file, String what, IOException cause) {
    return new EngineException(
        Code.CORRUPT, "The backup is damaged: %s %s. %s".formatted(file, what, ADVICE), cause);
  }
}
