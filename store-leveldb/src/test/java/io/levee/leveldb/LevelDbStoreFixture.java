package io.levee.leveldb;

import io.levee.engine.Engine;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.store.MessageStore;
import io.levee.testkit.StoreFixture;
import io.levee.testkit.StoreLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.function.UnaryOperator;

/** Opens the store in a directory of its own, which it deletes in the end. */
class LevelDbStoreFixture implements StoreFixture {

  private final Path directory;
  private final UnaryOperator<StoreOptions> adjustment;

  LevelDbStoreFixture() {
    this(UnaryOperator.identity());
  }

  LevelDbStoreFixture(UnaryOperator<StoreOptions> adjustment) {
    this.adjustment = adjustment;
    try {
      directory = Files.createTempDirectory("levee-store");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public MessageStore open(InstantSource clock) {
    return open(directory, adjustment.apply(SmallStore.options(clock)));
  }

  MessageStore open(Path directory, StoreOptions options) {
    return LevelDbMessageStore.open(directory, options);
  }

  @Override
  public List<String> check() {
    StoreOptions options = SmallStore.options(InstantSource.system());
    try (Engine closed = LevelDbEngine.openReadOnly(directory, options.engineOptions()).engine()) {
      return StoreCheck.faults(closed);
    }
  }

  @Override
  public StoreLimits limits() {
    return SmallStore.limits();
  }

  @Override
  public void close() {
    try {
      DurableFiles.deleteTree(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
