package io.levee.perf;

import io.levee.leveldb.StoreArchive;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** One restore from an archive, in a new JVM with a small heap. */
final class TimedRestore {

  private static final String RESULT = "seconds ";

  private TimedRestore() {}

  /** Returns the time without the start of the JVM, and deletes the restored store. */
  static double seconds(Path archive, long commit, Path directory) throws IOException {
    String output =
        Launcher.java(List.of("-Xmx256m"), TimedRestore.class)
            .arguments(archive.toString(), Long.toString(commit), directory.toString())
            .run();
    DurableFiles.deleteTree(directory);
    return output
        .lines()
        .filter(line -> line.startsWith(RESULT))
        .map(line -> Double.valueOf(line.substring(RESULT.length())))
        .findFirst()
        .orElseThrow(() -> new IOException("the restore printed no time: " + output));
  }

  /** Arguments: the archive, the commit, the new directory. */
  public static void main(String[] arguments) {
    long begin = System.nanoTime();
    StoreArchive.restore(
        Path.of(arguments[0]),
        Path.of(arguments[2]),
        RestorePoint.ofCommit(Long.parseLong(arguments[1])));
    System.out.println(RESULT + (System.nanoTime() - begin) / 1e9);
  }
}
