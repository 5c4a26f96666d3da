package io.levee.faults.cluster.snapshot;

import io.levee.system.TestBroker;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;

/** Observes a node through its files, so that the checks do not depend on its own reports. */
final class NodeFiles {

  private NodeFiles() {}

  /** The directory of a snapshot that is being received. */
  static Path incoming(TestBroker node) {
    return node.directory().resolve("incoming");
  }

  static long incomingBytes(TestBroker node) {
    return size(incoming(node).toFile());
  }

  static long raftLogBytes(TestBroker node) {
    return size(node.directory().resolve("raft").toFile());
  }

  /** Unlike {@code Files.walk}, this tolerates files that the node deletes meanwhile. */
  private static long size(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Arrays.stream(children).mapToLong(NodeFiles::size).sum();
  }
}
