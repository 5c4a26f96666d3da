package io.levee.leveldb.archive.files;

import io.levee.engine.EngineException;
import io.levee.leveldb.engine.backup.BackupManifest;
import io.levee.leveldb.engine.backup.ContentAddressedPiece;
import io.levee.leveldb.engine.backup.PieceId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A base backup: a backup's manifest and pieces. Its keys were read while commits went on, so it is
 * a state of the store only with the commits after {@link ArchiveFile#first} applied, up to at
 * least {@link ArchiveFile#last}. The methods throw {@link DamagedFileException}.
 */
public record Base(ArchiveFile file, BackupManifest manifest) {

  /** Reads the manifest. */
  public static Base open(ArchiveFile file) throws IOException {
    try {
      BackupManifest manifest = BackupManifest.decode(Files.readAllBytes(file.path()), file.path());
      if (manifest.commitNumber() != file.last() || !manifest.createdAt().equals(file.time())) {
        throw CommitFile.damaged(file, "holds another base than its name says");
      }
      return new Base(file, manifest);
    } catch (IOException e) {
      throw DamagedFileException.unreadable(file.path(), file.path(), e);
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.CORRUPT) {
        throw e;
      }
      throw new DamagedFileException(file.path(), file.path(), "does not match its checksum", e);
    }
  }

  /** The directory of the pieces of the base with this manifest. */
  public static Path piecesOf(ArchiveFile file) {
    return Layout.ofPieces(file.path().getParent(), file.first());
  }

  /** Checks that each piece is there and has its length, without reading it. */
  public void requirePieces() throws IOException {
    for (PieceId id : manifest.pieces()) {
      find(id);
    }
  }

  /** Verifies each piece and then reports it, in key order. */
  public void forEachPiece(Consumer<ContentAddressedPiece> visitor) throws IOException {
    for (PieceId id : manifest.pieces()) {
      visitor.accept(read(id));
    }
  }

  private Path find(PieceId id) throws IOException {
    Path path = piecesOf(file).resolve(id.name());
    try {
      long length = Files.size(path);
      if (length != id.length()) {
        throw new DamagedFileException(
            file.path(), path, "has " + length + " bytes instead of " + id.length(), null);
      }
      return path;
    } catch (IOException e) {
      throw DamagedFileException.unreadable(file.path(), path, e);
    }
  }

  private ContentAddressedPiece read(PieceId id) throws IOException {
    Path path = find(id);
    try {
      ContentAddressedPiece piece = new ContentAddressedPiece(id.name(), Files.readAllBytes(path));
      Optional<String> damage = piece.damage();
      if (damage.isPresent()) {
        throw new DamagedFileException(file.path(), path, damage.get(), null);
      }
      return piece;
    } catch (IOException e) {
      throw DamagedFileException.unreadable(file.path(), path, e);
    }
  }
}
