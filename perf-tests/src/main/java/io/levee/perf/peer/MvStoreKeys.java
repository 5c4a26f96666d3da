package io.levee.perf.peer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.type.ByteArrayDataType;

/** MVStore, the storage engine of H2, synced after each commit. */
final class MvStoreKeys implements KeyValueStore {

  private final MVStore store;
  private final MVMap<byte[], byte[]> map;

  MvStoreKeys(Path directory) throws IOException {
    Files.createDirectories(directory);
    store =
        new MVStore.Builder()
            .fileName(directory.resolve("messages.mv").toString())
            .autoCommitDisabled()
            .open();
    map =
        store.openMap(
            "messages",
            new MVMap.Builder<byte[], byte[]>()
                .keyType(ByteArrayDataType.INSTANCE)
                .valueType(ByteArrayDataType.INSTANCE));
  }

  @Override
  public void put(byte[] key, byte[] value) {
    map.put(key, value);
  }

  @Override
  public void commit() {
    store.commit();
    store.sync();
  }

  @Override
  public void close() {
    store.close();
  }
}
