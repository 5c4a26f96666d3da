package io.levee.leveldb.engine.index.format;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.engine.index.TestDatabase;
import io.levee.leveldb.engine.index.format.TableRun.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TableFileTest {

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyFlippedBitAfterTheDataIsRefusedOrHarmless(boolean snappy) throws IOException {
    Table table = new TestDatabase(directory, snappy).createTable(100);
    byte[] bytes = Files.readAllBytes(table.path());
    ByteReader footer = new ByteReader(bytes, bytes.length - 48, bytes.length);
    TableFile.Handle metaindex = TableFile.Handle.read(footer);
    assertThat(TableFile.Handle.read(footer).end()).isEqualTo(bytes.length - 48);

    for (int at = (int) metaindex.offset(); at < bytes.length; at++) {
      boolean padding = at >= footer.position() && at < bytes.length - 8;
      for (int bit = 0; bit < 8; bit++) {
        byte[] damaged = bytes.clone();
        damaged[at] ^= (byte) (1 << bit);
        Files.write(table.path(), damaged, WRITE);
        // A continuation bit on the last varint only appends a zero from the padding.
        if (padding || (at == footer.position() - 1 && bit == 7)) {
          TableFile.verify(table.path(), table.bytes());
        } else {
          assertRefused(table);
        }
      }
    }
  }

  @Test
  void aFileLongerThanTheManifestSaysIsAccepted() throws IOException {
    Table table = new TestDatabase(directory, true).createTable(100);
    Files.write(table.path(), new byte[5000], APPEND);

    assertThatCode(() -> TableFile.verify(table.path(), table.bytes())).doesNotThrowAnyException();
  }

  @Test
  void aTruncatedFileIsRefused() throws IOException {
    Table table = new TestDatabase(directory, true).createTable(100);
    byte[] bytes = Files.readAllBytes(table.path());

    for (int length : new int[] {bytes.length - 1, 47, 0}) {
      Files.write(table.path(), Arrays.copyOf(bytes, length));
      assertRefused(table);
      assertRefused(new Table(table.path(), 0, length, table.keys()));
    }
  }

  private static void assertRefused(Table table) {
    assertThatThrownBy(() -> TableFile.verify(table.path(), table.bytes()))
        .hasMessageStartingWith("CORRUPT: " + table.path() + " cannot be read: Corruption: ")
        .hasMessageMatching(".* at byte \\d+; run 'levee repair' or restore a backup");
  }
}
