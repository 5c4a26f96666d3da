package io.levee.leveldb.engine.directory;

import java.nio.file.FileStore;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;

/** A disk that has as much room as a test says, and counts how often it is asked. */
final class CountingDisk extends FileStore {
  long usableBytes;
  int questions;

  @Override
  public long getUsableSpace() {
    questions++;
    return usableBytes;
  }

  @Override
  public long getTotalSpace() {
    return Long.MAX_VALUE;
  }

  @Override
  public long getUnallocatedSpace() {
    return usableBytes;
  }

  @Override
  public String name() {
    return "disk";
  }

  @Override
  public String type() {
    return "counting";
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
    return false;
  }

  @Override
  public boolean supportsFileAttributeView(String name) {
    return false;
  }

  @Override
  public <V extends FileStoreAttributeView> V getFileStoreAttributeView(Class<V> type) {
    return null;
  }

  @Override
  public Object getAttribute(String attribute) {
    throw new UnsupportedOperationException(attribute);
  }
}
