package io.levee.faults.store;

import io.levee.faults.system.Directories;
import java.io.IOException;
import java.nio.file.Path;

/** A series that owns a store and the working directory around it. */
public abstract class StoreSeries implements Campaign.Series {

  private final StoreUnderTest store;
  private final Path directory;

  protected StoreSeries(StoreUnderTest store, Path directory) {
    this.store = store;
    this.directory = directory;
  }

  protected final StoreUnderTest store() {
    return store;
  }

  /** Called when no process uses the working directory any more, before it is deleted. */
  protected void release() throws IOException {}

  @Override
  public void keep(Path target) throws IOException {
    store.keep(target);
  }

  @Override
  public final void close() throws IOException {
    store.close();
    release();
    Directories.delete(directory);
  }
}
