package io.levee.faults.cluster.fault;

import io.levee.faults.system.Prerequisites;
import io.levee.faults.system.ScratchFileSystem;
import io.levee.system.ClusterBuilder;
import io.levee.system.TestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Shuts down the file systems of all nodes, which discards what they have not synced. */
final class PowerCut implements Fault {

  private static final long IMAGE_BYTES = 2L << 30;
  private static final Map<String, String> TYPES = Map.of("a", "ext4", "b", "xfs", "c", "ext4");

  private final Map<String, ScratchFileSystem> disks = new HashMap<>();

  @Override
  public void checkPrerequisites() throws IOException {
    Prerequisites.requireRoot("mkfs.ext4", "mkfs.xfs", "xfs_io");
  }

  @Override
  public void prepare(ClusterBuilder cluster, Path directory) throws IOException {
    for (String id : ClusterBuilder.NODE_IDS) {
      Path home = Files.createDirectory(directory.resolve(id));
      disks.put(id, ScratchFileSystem.create(TYPES.get(id), IMAGE_BYTES, home));
    }
    cluster.directories(id -> disks.get(id).resolve("node"));
  }

  @Override
  public String inject(Round round) throws IOException, InterruptedException {
    round.burst();
    TestBroker leader = round.cluster().awaitActive();
    round.cluster().pause();
    for (ScratchFileSystem disk : disks.values()) {
      disk.cutPower();
    }
    round.cluster().kill();
    for (ScratchFileSystem disk : disks.values()) {
      disk.restorePower();
    }
    return round.restartAll(leader);
  }

  @Override
  public void close() throws IOException {
    for (ScratchFileSystem disk : disks.values()) {
      disk.unmount();
    }
  }
}
