package io.levee.leveldb.archive.write;

import io.levee.engine.Engine;
import io.levee.leveldb.engine.ReplicaKey;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.key.TimelineRecord;
import io.levee.store.StoreException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * Tells a store from a copy of its files, which has the same bytes. A single store is identified by
 * an inode, which a standby on another host also sees and a rename keeps. A cluster has its id.
 */
final class WriterIdentity {

  private WriterIdentity() {}

  /** The value for {@link TimelineRecord#writer}. It is negative, unlike the special ones. */
  static int of(Engine engine, Path store) {
    return engine
        .get(ReplicaKey.bytes())
        .map(replica -> Arrays.hashCode(Arrays.copyOfRange(replica, 1, 17)) | Integer.MIN_VALUE)
        .orElseGet(() -> ofFiles(store));
  }

  /** The store's record, unless it is another writer's. A cluster continues that of its seed. */
  static Optional<TimelineRecord> ownRecord(Engine engine, Path store) {
    return TimelineKey.read(engine)
        .filter(stored ->
            stored.writer() == TimelineRecord.ANY_WRITER
                || stored.writer() == of(engine, store)
                || stored.writer() == ofFiles(store));
  }

  private static int ofFiles(Path store) {
    try {
      Object identity =
          store.getFileSystem().supportedFileAttributeViews().contains("unix")
              ? Files.getAttribute(store.resolve(StoreDirectory.FORMAT), "unix:ino")
              : store.toRealPath().toString();
      return identity.hashCode() | Integer.MIN_VALUE;
    } catch (IOException e) {
      throw new StoreException(
          StoreException.Code.DIRECTORY_UNUSABLE,
          "Cannot read the store in %s: %s. Check its disk.".formatted(store, e),
          e);
    }
  }

  /** Names the writer for an operator. Nothing is decided by this text. */
  static String describe(Path store) throws IOException {
    String host;
    try {
      host = InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      host = String.valueOf(e.getMessage()).split(":", -1)[0]; // starts with the unresolved name
    }
    return "%s in %s on %s"
        .formatted(
            BrokerLayout.brokerOf(store).map(name -> "broker '" + name + "'").orElse("the store"),
            store.toAbsolutePath().normalize(),
            host);
  }
}
