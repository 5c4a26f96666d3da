package io.levee.faults.archive;

import io.levee.faults.system.Directories;
import io.levee.faults.system.ScratchFileSystem;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Signals;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/** The place of an archive, and the faults on it. One outage can last at a time. */
public final class ArchiveVolume implements Closeable {

  private static final Closeable NO_OUTAGE = () -> {};

  private final Path directory;
  private final ScratchFileSystem disk; // null for a plain directory
  private final Set<Path> damagedBases = new HashSet<>();
  private Closeable outage = NO_OUTAGE;

  private ArchiveVolume(Path directory, ScratchFileSystem disk) {
    this.directory = directory;
    this.disk = disk;
  }

  /** Creates {@code directory}, for an archive whose faults need no disk of its own. */
  public static ArchiveVolume plain(Path directory) throws IOException {
    return new ArchiveVolume(Files.createDirectory(directory), null);
  }

  /** Creates {@code directory}, and mounts an ext4 file system in it. */
  public static ArchiveVolume mounted(Path directory, long bytes) throws IOException {
    ScratchFileSystem disk =
        ScratchFileSystem.create("ext4", bytes, Files.createDirectory(directory));
    ArchiveVolume volume = new ArchiveVolume(directory, disk);
    try {
      // The link dangles during a remount, which a store that has yet to archive cannot detect.
      Files.createSymbolicLink(volume.archive(), Files.createDirectory(disk.resolve("archive")));
      disk.sync();
    } catch (IOException e) {
      disk.unmount();
      throw e;
    }
    return volume;
  }

  /** Returns the directory that the store is given. */
  public Path archive() {
    return directory.resolve("archive");
  }

  /** Begins an outage for the process that writes the archive. It lasts until {@link #resume}. */
  public void interrupt(ArchiveFault fault, ProcessHandle writer, SplittableRandom random)
      throws IOException, InterruptedException {
    switch (fault) {
      case FULL -> outage = disk.fill();
      case HUNG -> outage = disk.freeze();
      case IO_ERRORS ->
          outage = WriteErrors.inject(writer, archive(), directory.resolve("strace.txt"), random);
      case POWER_CUT -> {
        Closeable paused = pause(writer);
        try (paused) {
          disk.cutPower();
          outage = disk::restorePower;
        }
      }
      case UNMOUNT, LATE_MOUNT -> unmount();
      case DAMAGE, FLIP -> throw new IllegalArgumentException(fault + " is no outage");
    }
  }

  /** Leaves an empty directory in the archive's place, until {@link #resume}. */
  public void unmount() throws IOException {
    outage = disk.detach();
    Files.createDirectories(disk.resolve("archive"));
  }

  /** Ends the outage, if there is one. */
  public void resume() throws IOException {
    Closeable ending = outage;
    outage = NO_OUTAGE;
    ending.close();
  }

  /** Damages one file. The pause keeps the writer from deleting it first. */
  public DamagedFile damage(ProcessHandle writer, ArchiveFault fault, SplittableRandom random)
      throws IOException, InterruptedException {
    Closeable paused = pause(writer);
    try (paused) {
      DamagedFile damaged =
          DamagedFile.create(
              archive().toRealPath(), damagedBases, fault == ArchiveFault.FLIP, random);
      sync();
      return damaged;
    }
  }

  /** Deletes a file that is still damaged, as an operator does once verify has named it. */
  public void remove(DamagedFile damaged) throws IOException {
    if (damaged.isStillThere()) {
      Files.deleteIfExists(damaged.path());
      sync();
    }
  }

  private void sync() throws IOException {
    if (disk != null) {
      disk.sync();
    }
  }

  private static Closeable pause(ProcessHandle writer) throws IOException, InterruptedException {
    Signals.suspend(List.of(writer));
    return () -> Signals.resume(writer);
  }

  /** Thaws and unmounts the disk. */
  @Override
  public void close() throws IOException {
    try {
      resume();
    } finally {
      if (disk != null) {
        disk.unmount();
      }
    }
  }

  /** What happens to an archive's disk. An outage loses nothing. */
  public enum ArchiveFault {
    /** Another file takes all free space. */
    FULL,
    /** The file system is frozen, so each write blocks. */
    HUNG,
    /** Some or all writes, syncs or renames of the archive's files fail. */
    IO_ERRORS,
    /** Every call fails, and the disk comes back without what was not synced. */
    POWER_CUT,
    /** One complete file is deleted, truncated, flipped or partly zeroed. */
    DAMAGE,
    /** The disk is unmounted, which leaves an empty, writable directory. */
    UNMOUNT,
    /** The same, but while the store is stopped, so that it starts before the mount. */
    LATE_MOUNT,
    /** One bit of a complete file is flipped, and left for the scrubber to find. */
    FLIP;

    public boolean isOutage() {
      return this != DAMAGE && this != FLIP;
    }

    public boolean unmounts() {
      return this == UNMOUNT || this == LATE_MOUNT;
    }

    /** Returns whether the archive needs a file system of its own. */
    public boolean needsDisk() {
      return this == FULL || this == HUNG || this == POWER_CUT || unmounts();
    }

    /** Returns whether the writer's process may neither stop nor die while the fault lasts. */
    public boolean holdsThreads() {
      return this == HUNG || this == IO_ERRORS;
    }

    @Override
    public String toString() {
      return "archive-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * Attaches strace to the archive's threads in a child process, and fails their system calls.
   * Those threads also sync the store's log, so only calls on the archive's paths fail.
   */
  private static final class WriteErrors {

    private static final List<String> CALLS =
        List.of(
            "pwrite64",
            "fdatasync",
            "fsync",
            "?rename,?renameat,renameat2",
            "pwrite64,?unlink,unlinkat",
            "openat");

    /** Linux keeps 15 characters of a thread's name. */
    private static final Set<String> THREADS = Set.of("levee-archive-c", "levee-archive-b");

    private WriteErrors() {}

    /** The errors last until the result is closed. The writer must have archived a commit. */
    static Closeable inject(ProcessHandle writer, Path archive, Path trace, SplittableRandom random)
        throws IOException, InterruptedException {
      String calls = CALLS.get(random.nextInt(CALLS.size()));
      Launcher command =
          Launcher.of("strace", "-qqy", "--signal=none", "--status=failed", "--output=" + trace)
              .arguments("--trace=" + calls)
              .arguments("--inject=" + calls + ":error=EIO:when=1+" + random.nextInt(1, 4));
      paths(archive).forEach(path -> command.arguments("--trace-path=" + path));
      List<Path> threads = threads(writer);
      threads.forEach(thread -> command.arguments("--attach=" + thread.getFileName()));
      ChildProcess strace = command.start();
      for (Path thread : threads) {
        while (read(thread, "status")
            .filter(text -> text.contains("TracerPid:\t0\n"))
            .isPresent()) {
          if (!strace.isAlive()) {
            throw new IOException("strace cannot attach to " + thread + ": " + strace.readLines());
          }
          Thread.sleep(5);
        }
      }
      return () -> {
        strace.handle().destroy(); // it detaches
        strace.join();
      };
    }

    /** Each directory, and the temporary files of each run, by both of their names. */
    private static Set<Path> paths(Path archive) throws IOException {
      Set<Path> paths = new TreeSet<>();
      for (Path root : List.of(archive, archive.toRealPath())) {
        for (Path store : Directories.children(root)) {
          for (Path run : Directories.children(store)) {
            String id = run.getFileName().toString().replaceAll(".*-", "");
            paths.add(store.resolve(id + "-commits.tmp"));
            paths.add(store.resolve(id + "-base.tmp"));
            paths.add(run);
            Directories.children(run).stream().filter(Files::isDirectory).forEach(paths::add);
          }
        }
      }
      return paths;
    }

    private static List<Path> threads(ProcessHandle writer) throws IOException {
      List<Path> threads = new ArrayList<>();
      for (Path thread : Directories.children(Path.of("/proc/" + writer.pid() + "/task"))) {
        if (read(thread, "comm").map(String::strip).filter(THREADS::contains).isPresent()) {
          threads.add(thread);
        }
      }
      if (threads.isEmpty()) {
        throw new IOException("Process " + writer.pid() + " has none of the threads " + THREADS);
      }
      return threads;
    }

    /** Empty if the thread has ended. */
    private static Optional<String> read(Path thread, String file) throws IOException {
      try {
        return Optional.of(Files.readString(thread.resolve(file)));
      } catch (IOException e) {
        if (Files.exists(thread)) {
          throw e;
        }
        return Optional.empty();
      }
    }
  }
}
