package io.levee.activemq.admin;

import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.destination.StoreHandle;
import io.levee.leveldb.BackupInfo;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import javax.management.openmbean.CompositeData;
import javax.management.openmbean.OpenDataException;
import org.slf4j.Logger;

/** The MBean's backup operation. It returns and throws only JDK types, which any client has. */
public final class BackupControl {

  private static final Logger LOG = PlainLogger.of(BackupControl.class);

  private BackupControl() {}

  /** Backs up the store of {@code handle} into {@code directory} on the broker's machine. */
  public static CompositeData backup(StoreHandle handle, String directory)
      throws IOException, OpenDataException {
    if (directory == null || !Path.of(directory).isAbsolute()) {
      throw new IllegalArgumentException(
          "The backup directory must be an absolute path, not '" + directory + "'.");
    }
    // The work stays outside the gate, which would stop the broker for a damaged backup directory.
    MessageStore store = handle.call(open -> open);
    BackupInfo info;
    try {
      info = ((LevelDbMessageStore) store).backupTo(Path.of(directory));
    } catch (StoreException e) {
      LOG.warn("The backup to {} failed", directory, e);
      throw new IOException(e.getMessage());
    }
    info.warnings().forEach(LOG::warn);
    LOG.info(
        "Backed up commit {} to {}: {} of {} bytes copied",
        info.commitNumber(),
        directory,
        info.copiedBytes(),
        info.bytes());
    return OpenData.backup(info);
  }
}
