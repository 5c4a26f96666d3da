package io.levee.perf.work;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.perf.result.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * The producers of {@link Sends} without a broker: each appends one transaction's bodies to a plain
 * file and waits for the sync. Nothing is consumed or acknowledged.
 */
final class DiskLimit implements Work {

  private final Path directory;
  private final int messagesPerAppend;
  private final StoreSends appends;

  DiskLimit(String contestant, Path directory, Setting setting) {
    this.directory = directory;
    messagesPerAppend = Math.max(1, setting.get("together", 0));
    long bytes = (long) messagesPerAppend * setting.get("bytes", 1024);
    appends = new StoreSends(contestant, directory, setting.with(Map.of("bytes", bytes)));
  }

  @Override
  public void prepare() {}

  /** Each round has a new file, because a round can write a gigabyte. */
  @Override
  public boolean ready() throws Exception {
    appends.close();
    DurableFiles.deleteTree(directory);
    appends.prepare();
    return true;
  }

  @Override
  public Done turn(double seconds) throws Exception {
    return appends.turn(seconds).times(messagesPerAppend);
  }

  @Override
  public void close() throws IOException {
    appends.close();
  }
}
