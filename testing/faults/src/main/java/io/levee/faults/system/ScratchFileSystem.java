package io.levee.faults.system;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Signals;
import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** A tmpfs, or a file system on a loop device, mounted below a working directory. */
public final class ScratchFileSystem {

  private static final Path MOUNTS = Path.of("/proc/self/mounts");
  private static final int UNMOUNT_ATTEMPTS = 50;
  private static final long FILL_MARGIN_BYTES = 24 << 20;
  private static final String FREEZE_UNTIL_END_OF_INPUT =
      "trap '' HUP INT TERM PIPE; mountpoint -q \"$1\" && fsfreeze --freeze \"$1\" || exit;"
          + " echo frozen; read -r line; fsfreeze --unfreeze \"$1\"";
  private static final byte[] CANARY = "not synced".repeat(10_000).getBytes(UTF_8);

  private final Path mountPoint;
  private final List<String> mountArguments;
  private boolean mounted;

  private ScratchFileSystem(Path directory, String... mountArguments) throws IOException {
    this.mountPoint = Files.createDirectory(directory.resolve("mount"));
    this.mountArguments = List.of(mountArguments);
  }

  /** Creates and mounts a file system of {@code type} tmpfs, ext4 or xfs. */
  public static ScratchFileSystem create(String type, long bytes, Path directory)
      throws IOException {
    ScratchFileSystem fileSystem;
    if (type.equals("tmpfs")) {
      fileSystem = new ScratchFileSystem(directory, "-t", "tmpfs", "-o", "size=" + bytes, "tmpfs");
    } else {
      String image = directory.resolve("image").toString();
      try (RandomAccessFile file = new RandomAccessFile(image, "rw")) {
        file.setLength(bytes);
      }
      Launcher.of("mkfs." + type, "-q", image).run();
      fileSystem = new ScratchFileSystem(directory, "-o", "loop", image);
    }
    fileSystem.mount();
    return fileSystem;
  }

  /** Returns a path on this file system. */
  public Path resolve(String name) {
    return mountPoint.resolve(name);
  }

  /** Mounts the file system again after {@link #unmount}. */
  public void mount() throws IOException {
    Launcher.of("mount").arguments(mountArguments).arguments(mountPoint.toString()).run();
    mounted = true;
  }

  /**
   * Stops all I/O without writing the page cache or the journal. Suspend the writers first: a sync
   * in flight can report success, which no real power cut allows.
   */
  public void cutPower() throws IOException {
    requireMounted();
    Files.write(resolve("canary"), CANARY, StandardOpenOption.CREATE_NEW);
    // This works for ext4 too.
    Launcher.of("xfs_io", "-F", "-x", "-c", "shutdown", mountPoint.toString()).run();
  }

  /** Cuts the power under one process, which {@code kill} then ends, and restores it. */
  public void cutPower(ProcessHandle writer, Runnable kill)
      throws IOException, InterruptedException {
    try {
      Signals.suspend(List.of(writer));
    } catch (IOException e) {
      if (writer.isAlive()) { // the caller judges its end
        throw e;
      }
    }
    cutPower();
    kill.run();
    restorePower();
  }

  /** Mounts the file system again, and checks that {@link #cutPower} has lost unsynced data. */
  public void restorePower() throws IOException {
    unmount();
    mount();
    Path canary = resolve("canary");
    if (Files.exists(canary) && Arrays.equals(Files.readAllBytes(canary), CANARY)) {
      throw new IOException(mountPoint + " kept unsynced data, so its shutdown is no power cut");
    }
    Files.deleteIfExists(canary);
  }

  /** Syncs everything, so that a later power cut does not undo it. */
  public void sync() throws IOException {
    requireMounted();
    Launcher.of("sync", "--file-system", mountPoint.toString()).run();
  }

  /** Takes all free space until the result is closed. */
  public Closeable fill() throws IOException {
    requireMounted();
    Path filler = resolve("filler");
    long bulk = Files.getFileStore(mountPoint).getUnallocatedSpace() - FILL_MARGIN_BYTES;
    Launcher.of("fallocate", "--length", Long.toString(bulk), filler.toString()).run();
    fill(filler, 1 << 20);
    // The sync releases blocks that were only reserved.
    sync();
    fill(filler, 1 << 10);
    return () -> {
      Files.delete(filler);
      sync();
    };
  }

  /** Appends blocks of a given size until the disk is full. */
  public static void fill(Path file, int bytesPerWrite) throws IOException {
    byte[] block = new byte[bytesPerWrite];
    try (OutputStream out = new FileOutputStream(file.toFile(), true)) {
      while (true) {
        out.write(block);
      }
    } catch (IOException e) {
      if (!String.valueOf(e.getMessage()).contains("No space left")) {
        throw e;
      }
    }
  }

  /** Blocks all writes until the result is closed, or until this process ends in any way. */
  public Closeable freeze() throws IOException {
    requireMounted();
    // In a session of its own, the child survives a signal to this process's group.
    ChildProcess freezer =
        Launcher.of("setsid", "sh", "-c", FREEZE_UNTIL_END_OF_INPUT, "sh", mountPoint.toString())
            .start();
    String line = freezer.readLine();
    if (!"frozen".equals(line)) {
      freezer.closeInput();
      throw new IOException("Cannot freeze " + mountPoint + ": " + line);
    }
    return () -> {
      freezer.closeInput();
      if (freezer.join() != 0) {
        throw new IOException("Cannot thaw " + mountPoint + ": " + freezer.readLines());
      }
    };
  }

  /** Unmounts the file system, even if it is in use, until the result is closed. */
  public Closeable detach() throws IOException {
    requireMounted();
    String parked = Files.createDirectories(mountPoint.resolveSibling("parked")).toString();
    Launcher.of("mount", "--bind", mountPoint.toString(), parked).run();
    Launcher.of("umount", "--lazy", mountPoint.toString()).run();
    mounted = false;
    return () -> {
      Launcher.of("mount", "--bind", parked, mountPoint.toString()).run();
      mounted = true;
      Launcher.of("umount", parked).run();
    };
  }

  /** Otherwise a command would act on the file system that holds the mount point. */
  private void requireMounted() {
    if (!mounted) {
      throw new IllegalStateException(mountPoint + " is not mounted");
    }
  }

  /** Deletes a directory, although an interrupted series may have left mounts below it. */
  public static void unmountAndDelete(Path directory) throws IOException {
    if (Files.exists(MOUNTS)) {
      List<String> mounts = Files.readAllLines(MOUNTS, ISO_8859_1);
      Collections.reverse(mounts);
      for (String mount : mounts) {
        String point = mount.split(" ", -1)[1];
        if (point.startsWith(directory + "/")) {
          Launcher.of("umount", "--lazy", point).run();
        }
      }
    }
    Directories.delete(directory);
  }

  /** Does nothing if the file system is not mounted. */
  public void unmount() throws IOException {
    for (int attempt = 1; mounted; attempt++) {
      try {
        Launcher.of("umount", mountPoint.toString()).run();
        mounted = false;
      } catch (IOException e) {
        // A process that another thread is starting briefly inherits our open files.
        if (attempt == UNMOUNT_ATTEMPTS) {
          throw e;
        }
        LockSupport.parkNanos(100_000_000);
      }
    }
  }
}
