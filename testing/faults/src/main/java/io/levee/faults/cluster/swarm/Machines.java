package io.levee.faults.cluster.swarm;

import io.levee.faults.system.Directories;
import io.levee.faults.system.Network;
import io.levee.faults.system.Prerequisites;
import io.levee.faults.system.ScratchFileSystem;
import io.levee.system.ClusterBuilder;
import io.levee.system.TestBroker;
import io.levee.testkit.process.Launcher;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A disk and a network namespace for each node. */
final class Machines implements AutoCloseable {

  /** The images are sparse. */
  private static final long DISK_BYTES = 4L << 30;

  private final Network network = new Network();
  private final Map<String, ScratchFileSystem> disks = new HashMap<>();

  static void requirePrograms() throws IOException {
    Prerequisites.requireRoot(
        "ip", "unshare", "nsenter", "setsid", "mkfs.ext4", "xfs_io", "fsfreeze", "fallocate");
  }

  void create(ClusterBuilder cluster, Path directory) throws IOException {
    network.create(ClusterBuilder.NODE_IDS);
    for (String id : ClusterBuilder.NODE_IDS) {
      Path home = Files.createDirectory(directory.resolve(id));
      disks.put(id, ScratchFileSystem.create("ext4", DISK_BYTES, home));
    }
    cluster
        .hosts(network::host)
        .wrappers(network::enter)
        .adapter("allowPlaintext", true)
        .directories(id -> disks.get(id).resolve("node"));
  }

  ScratchFileSystem disk(TestBroker node) {
    return disks.get(node.id());
  }

  Closeable isolate(TestBroker node) throws IOException {
    node.note("partitioned");
    return network.isolate(node.id());
  }

  /** Sends SIGSTOP. Returns false if the node has exited, as it may after a disk fault. */
  static boolean pause(TestBroker node) throws IOException, InterruptedException {
    try {
      node.pause();
    } catch (IOException e) {
      if (!node.hasCrashed()) {
        throw e;
      }
    }
    return !node.hasCrashed();
  }

  /** Kills the nodes, and discards what they have not synced. */
  void cutPower(List<TestBroker> nodes) throws IOException, InterruptedException {
    for (TestBroker node : nodes) {
      pause(node);
    }
    for (TestBroker node : nodes) {
      node.note("power cut");
      disk(node).cutPower();
      node.kill();
      disk(node).restorePower();
      disk(node).sync();
    }
  }

  /** Copies the directory of a stopped or paused node to its disk, with its hard links. */
  void saveFiles(TestBroker node) throws IOException {
    Directories.delete(saved(node));
    Launcher.of("cp", "-a", node.directory().toString(), saved(node).toString()).run();
    disk(node).sync();
  }

  /** Replaces the directory of a stopped node with the copy of {@link #saveFiles}. */
  void restoreFiles(TestBroker node) throws IOException {
    Directories.delete(node.directory());
    Files.move(saved(node), node.directory());
    disk(node).sync();
  }

  /** Empties the directory of a stopped node. */
  void wipe(TestBroker node) throws IOException {
    Directories.delete(node.directory());
    Files.createDirectory(node.directory());
    disk(node).sync();
  }

  private Path saved(TestBroker node) {
    return disk(node).resolve("saved");
  }

  @Override
  public void close() throws IOException {
    network.close();
    for (ScratchFileSystem disk : disks.values()) {
      disk.unmount();
    }
  }
}
