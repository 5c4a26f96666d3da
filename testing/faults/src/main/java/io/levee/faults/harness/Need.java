package io.levee.faults.harness;

import io.levee.faults.system.IoFault;
import io.levee.faults.system.Network;
import io.levee.faults.system.Prerequisites;
import io.levee.faults.system.ScratchFileSystem;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** What a fault or a campaign needs from the machine. */
public enum Need {
  /** File systems on loop devices, which can be filled, frozen and shut down. */
  DISKS("root, e2fsprogs and xfsprogs"),
  /** A network namespace for each node. */
  NETWORK("root and iproute2"),

  /** A virtual machine with file servers. It takes 1.5 GB in {@code /dev/shm}. */
  LAB(
      "root on x86-64 Debian, and apt-get install --no-install-recommends user-mode-linux nfs-kernel-server samba cifs-utils iproute2 kmod e2fsprogs"),
  STRACE("strace"),
  C_COMPILER("cc"),
  LEVEE_COMMAND("the levee command, after mvn package"),
  RCLONE("rclone");

  private final String description;

  Need(String description) {
    this.description = description;
  }

  /** Throws if this machine lacks it. */
  void require(Path scratch) throws IOException {
    switch (this) {
      case DISKS -> {
        Prerequisites.requireRoot(
            "mkfs.ext4", "mkfs.xfs", "xfs_io", "fsfreeze", "fallocate", "setsid");
        // Root in a container may still be unable to mount.
        ScratchFileSystem.create("ext4", 16 << 20, Files.createTempDirectory(scratch, "probe"))
            .unmount();
      }
      case NETWORK -> {
        Prerequisites.requireRoot("ip", "unshare", "nsenter");
        Network.requireEmptyNamespace();
      }
      case LAB -> {
        try {
          Prerequisites.requireRoot("linux.uml", "rpc.nfsd", "smbd", "mount.cifs", "ip");
          Prerequisites.requireRoot("modprobe", "mkfs.ext4", "setpriv", "unshare");
        } catch (IOException e) {
          throw new IOException("A lab needs " + description, e);
        }
      }
      case STRACE -> IoFault.checkPrerequisites();
      case C_COMPILER -> Launcher.of("cc", "--version").run();
      case LEVEE_COMMAND -> commandJar();
      case RCLONE -> Launcher.of("rclone", "--config", "/dev/null", "version").run();
    }
  }

  /** Returns the jar of {@link #LEVEE_COMMAND}. {@code scripts/campaign} sets the root. */
  public static Path commandJar() throws IOException {
    Path jar =
        Path.of(System.getProperty("levee.faults.root", ""), "levee-cli/target/levee-cli.jar");
    if (!Files.isRegularFile(jar)) {
      throw new IOException(jar.toAbsolutePath() + " is missing. Build it with mvn package.");
    }
    return jar;
  }

  @Override
  public String toString() {
    return description;
  }
}
