package io.levee.perf.contest;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.faults.system.Prerequisites;
import io.levee.perf.result.SyncDelay;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The delay as a JVM sees it. */
@Tag("slow")
@Tag("harnesses")
public final class SyncDelayLibraryTest {

  @TempDir private Path directory;

  /** Aborts a test on a machine that cannot have a sync delay. */
  public static void assumeCompiler() {
    assumeTrue(Platform.isLinux(), "needs Linux");
    assumeTrue(Prerequisites.find("cc").isPresent(), "cc is not installed");
  }

  @Test
  void queuedSyncsOfAllKindsTakeTheSumOfTheirDelays() throws IOException {
    Millis took = syncConcurrently("queue-100ms", 3);

    assertThat(took.shortest()).isGreaterThanOrEqualTo(100);
    assertThat(took.all()).isGreaterThanOrEqualTo(3 * 100);
  }

  @Test
  void overlappingSyncsAreEachDelayedButDoNotQueue() throws IOException {
    Millis took = syncConcurrently("overlap-500ms", 60);

    assertThat(took.shortest()).isGreaterThanOrEqualTo(500);
    assertThat(took.all()).as("the least that queued syncs would take").isLessThan(60 * 500);
  }

  @Test
  void missingCompilerIsNamed() {
    String absent = directory.resolve("no-cc").toString();

    assertThatIOException()
        .isThrownBy(() -> SyncDelayLibrary.compile(SyncDelay.parse("queue-1ms"), absent, directory))
        .withMessageContainingAll("queue-1ms", absent, "Install gcc");
  }

  @Test
  void libraryThatTheLoaderWouldSkipIsRejected() throws IOException {
    assumeCompiler();
    Path spaced = Files.createDirectory(directory.resolve("with space"));

    assertThatIOException()
        .isThrownBy(() -> SyncDelayLibrary.compile(SyncDelay.parse("queue-1ms"), "cc", spaced))
        .withMessageContainingAll("cannot preload", "--dir");
  }

  private record Millis(long shortest, long all) {}

  /** The JVM gets the delay while it is running. */
  private Millis syncConcurrently(String delay, int threads) throws IOException {
    assumeCompiler();
    PeerJvms jvms =
        PeerJvms.withOptions(List.of("-XX:TieredStopAtLevel=1"))
            .withSyncDelay(SyncDelay.parse("overlap-1ms"), directory);
    try (ChildProcess jvm =
        jvms.launcher("raw-log", Syncs.class)
            .arguments(directory.resolve("file").toString(), Integer.toString(threads))
            .errorsTo(directory.resolve("errors"))
            .start()) {
      assertThat(jvm.readLine()).isEqualTo("started");
      jvms.switchSyncDelay(SyncDelay.parse(delay));
      jvm.closeInput();
      String[] printed = jvm.readLine().split(" ", -1);
      return new Millis(Long.parseLong(printed[0]), Long.parseLong(printed[1]));
    }
  }

  /** Calls fsync, fdatasync and msync from several threads, and prints the {@link Millis}. */
  static final class Syncs {

    private Syncs() {}

    public static void main(String[] arguments) throws Exception {
      System.out.println("started");
      System.in.readAllBytes();
      ExecutorService pool = Executors.newCachedThreadPool();
      try (FileChannel file = FileChannel.open(Path.of(arguments[0]), CREATE, READ, WRITE)) {
        MappedByteBuffer page = file.map(FileChannel.MapMode.READ_WRITE, 0, 1);
        List<Callable<Long>> syncs = new ArrayList<>();
        for (int thread = 0; thread < Integer.parseInt(arguments[1]); thread++) {
          int kind = thread % 3;
          syncs.add(() -> timeSync(kind, file, page));
        }
        long begin = System.nanoTime();
        long shortest = Long.MAX_VALUE;
        for (Future<Long> each : pool.invokeAll(syncs)) {
          shortest = Math.min(shortest, each.get());
        }
        System.out.println(shortest + " " + millisSince(begin));
      } finally {
        pool.shutdown();
      }
    }

    private static long timeSync(int kind, FileChannel file, MappedByteBuffer page)
        throws IOException {
      long begin = System.nanoTime();
      if (kind == 2) {
        page.force();
      } else {
        file.force(kind == 0);
      }
      return millisSince(begin);
    }

    private static long millisSince(long nanos) {
      return (System.nanoTime() - nanos) / 1_000_000;
    }
  }
}
