package io.levee.activemq.admin;

import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.destination.StoreHandle;
import io.levee.leveldb.BackupInfo;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import javax.management.openmbean.ArrayType;
import javax.management.openmbean.CompositeData;
import javax.management.openmbean.CompositeDataSupport;
import javax.management.openmbean.CompositeType;
import javax.management.openmbean.OpenDataException;
import javax.management.openmbean.OpenType;
import javax.management.openmbean.SimpleType;
import org.slf4j.Logger;

/** The MBean's backup operation. It returns and throws only JDK types, which any client has. */
public final class BackupControl {

  private static final Logger LOG = PlainLogger.of(BackupControl.class);

  private static final String[] ITEMS = {
    "storeId", "commitNumber", "createdAt", "bytes", "copiedBytes", "warnings"
  };

  private static final String[] DESCRIPTIONS = {
    "Id of the store",
    "Last commit in the backup",
    "Time when the backup began",
    "Size of the backup",
    "Bytes that this call wrote",
    "What an operator should know"
  };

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
    return asOpenData(info);
  }

  private static CompositeData asOpenData(BackupInfo info) throws OpenDataException {
    OpenType<?>[] types = {
      SimpleType.STRING,
      SimpleType.LONG,
      SimpleType.STRING,
      SimpleType.LONG,
      SimpleType.LONG,
      ArrayType.getArrayType(SimpleType.STRING)
    };
    Object[] values = {
      info.storeId().toString(),
      info.commitNumber(),
      info.createdAt().toString(),
      info.bytes(),
      info.copiedBytes(),
      info.warnings().toArray(String[]::new)
    };
    return new CompositeDataSupport(
        new CompositeType("Backup", "A backup", ITEMS, DESCRIPTIONS, types), ITEMS, values);
  }
}
