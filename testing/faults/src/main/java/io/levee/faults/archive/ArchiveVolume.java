package io.levee.faults.archive;

import io.levee.faults.system.ScratchFileSystem;
import io.levee.testkit.process.Signals;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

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
}
