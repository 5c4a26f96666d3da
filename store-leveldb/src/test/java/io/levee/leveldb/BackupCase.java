package io.levee.leveldb;

import static io.levee.leveldb.MemoryStores.NO_UPKEEP;
import static io.levee.testkit.contract.ErrorCodes.assertCode;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** The directories and helpers of the backup tests. */
abstract class BackupCase {

  static final Destination QUEUE = Destination.queue("orders");
  static final StoreOptions OPTIONS = NO_UPKEEP;

  private final SplittableRandom random = new SplittableRandom(28);

  Path root;
  Path live;
  Path backup;
  Path restored;

  @BeforeEach
  void name(@TempDir Path temporary) {
    root = temporary;
    live = root.resolve("live");
    backup = root.resolve("backup");
    restored = root.resolve("restored");
  }

  LevelDbMessageStore open(Path directory, int messages) {
    LevelDbMessageStore store = LevelDbMessageStore.open(directory, OPTIONS);
    store.declare(QUEUE);
    send(store, messages);
    return store;
  }

  /** Sends bodies of 4,000 random bytes. */
  void send(MessageStore store, int messages) {
    StoreTransaction transaction = store.begin();
    for (int i = 0; i < messages; i++) {
      byte[] body = new byte[4_000];
      random.nextBytes(body);
      transaction.enqueue(QUEUE, Message.of(Bytes.EMPTY, Bytes.wrap(body)));
    }
    transaction.commit();
  }

  BackupInfo create() {
    return StoreBackup.create(live, backup, ProgressListener.NONE);
  }

  BackupInfo verify() {
    return StoreBackup.verify(backup, ProgressListener.NONE);
  }

  BackupInfo restore(Path directory) {
    return StoreBackup.restore(backup, directory, OPTIONS, ProgressListener.NONE);
  }

  /** Every key and value of a stopped store. */
  static Map<Bytes, Bytes> entries(Path directory) {
    Map<Bytes, Bytes> entries = new HashMap<>();
    try (Engine engine = LevelDbEngine.openReadOnly(directory, OPTIONS.engineOptions()).engine()) {
      engine.scan(
          KeyRange.closedOpen(new byte[0], new byte[] {-1}),
          (key, value) -> entries.put(Bytes.wrap(key), Bytes.wrap(value)) == null);
    }
    return entries;
  }

  /** The size and time of every file. */
  static Map<Path, String> files(Path directory) throws IOException {
    Map<Path, String> files = new HashMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        files.put(file, Files.size(file) + " " + Files.getLastModifiedTime(file));
      }
    }
    return files;
  }

  static List<Path> list(Path directory) throws IOException {
    return DurableFiles.list(directory);
  }

  static Path largestIn(Path directory, String prefix) throws IOException {
    return list(directory).stream()
        .filter(file -> file.getFileName().toString().startsWith(prefix))
        .max(Comparator.comparingLong(file -> file.toFile().length()))
        .orElseThrow();
  }

  static void flipMiddleByte(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
  }

  static void assertRefused(StoreException.Code code, String words, ThrowingCallable call) {
    assertCode(code, call).hasMessageContaining(words);
  }
}
