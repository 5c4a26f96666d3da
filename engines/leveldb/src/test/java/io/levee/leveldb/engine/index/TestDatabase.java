package io.levee.leveldb.engine.index;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.levee.engine.Batch;
import io.levee.engine.IndexType;
import io.levee.engine.KeyRange;
import io.levee.engine.spi.DatabaseSettings;
import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.format.Manifest;
import io.levee.leveldb.engine.index.format.TableRun.Table;
import io.levee.leveldb.engine.index.format.WalRun.Wal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** An index directory that tests write natively and read either way. */
public record TestDatabase(Path directory, boolean snappy, IndexType type) {

  static final KeyRange ALL = KeyRange.closedOpen(new byte[0], new byte[] {-1, -1, -1});

  public TestDatabase(Path directory, boolean snappy) {
    this(directory, snappy, IndexAssumptions.levelDb());
  }

  static byte[] key(int number) {
    return String.format(Locale.ROOT, "key%06d", number).getBytes(US_ASCII);
  }

  static byte[] value(int number) {
    return ("value" + number).repeat(10).getBytes(US_ASCII);
  }

  /** Puts of the keys from {@code first} inclusive to {@code end} exclusive. */
  static Batch puts(int first, int end) {
    Batch batch = new Batch();
    for (int i = first; i < end; i++) {
      batch.put(key(i), value(i));
    }
    return batch;
  }

  static void flipBit(Path file, int offset) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[offset] ^= 1;
    Files.write(file, bytes);
  }

  NativeIndex open() throws IOException {
    return NativeIndex.open(
        type,
        directory,
        Epoch.raise(directory),
        new DatabaseSettings(64 << 10, 1 << 20, 100, 1024, snappy, IndexAssumptions.LIBRARIES),
        !Files.exists(directory.resolve("CURRENT")));
  }

  /** Creates a database whose only table holds the first {@code keys} keys. */
  public Table createTable(int keys) throws IOException {
    try (NativeIndex index = open()) {
      index.write(puts(0, keys));
      index.compact(ALL);
    }
    return tables().get(0);
  }

  ReadOnlyIndex openReadOnly() throws IOException {
    return ReadOnlyIndex.open(tables(), logs());
  }

  List<Table> tables() throws IOException {
    Manifest manifest = Manifest.read(directory);
    Map<Long, Path> files = NumberedFiles.in(directory, NumberedFiles.TABLE);
    List<Table> tables = new ArrayList<>();
    manifest
        .tables()
        .forEach((number, span) ->
            tables.add(
                new Table(files.get(number), manifest.level(number), span.bytes(), span.keys())));
    return tables;
  }

  List<Wal> logs() throws IOException {
    long first = Manifest.read(directory).logNumber();
    List<Wal> logs = new ArrayList<>();
    for (Path log : NumberedFiles.in(directory, NumberedFiles.LOG).tailMap(first).values()) {
      logs.add(new Wal(log, Files.size(log)));
    }
    return logs;
  }
}
