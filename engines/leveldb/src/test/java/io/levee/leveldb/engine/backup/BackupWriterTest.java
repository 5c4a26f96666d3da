package io.levee.leveldb.engine.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.store.ProgressListener;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupWriterTest {

  @Test
  void aFullDiskKeepsThePreviousBackup(@TempDir Path directory) throws IOException {
    ContentAddressedPiece piece = ContentAddressedPiece.of(new byte[8]);
    BackupManifest manifest =
        new BackupManifest(
            new UUID(1, 2), 3, Instant.EPOCH, "leveldb", Optional.of("a b\n"), List.of(piece.id()));
    try (BackupWriter writer = BackupWriter.open(directory, Optional.empty())) {
      writer.add(piece);
      writer.commit(manifest);
    }

    try (BackupWriter writer = BackupWriter.open(directory, Optional.empty(), 1L << 60)) {
      assertThatThrownBy(() -> writer.add(ContentAddressedPiece.of(new byte[16])))
          .hasMessageContainingAll("DISK_FULL", "The previous backup is unchanged");
    }

    try (BackupReader reader = BackupReader.open(directory)) {
      List<PieceId> read = new ArrayList<>();
      reader.forEachPiece("", ProgressListener.NONE, found -> read.add(found.id()));
      assertThat(reader.manifest()).isEqualTo(manifest);
      assertThat(read).isEqualTo(manifest.pieces());
    }
  }
}
