package io.levee.faults.cluster.swarm;

import io.levee.faults.system.Directories;
import io.levee.system.ClusterBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Makes the leader keep two batches in flight, and tells whether it did. It shares a directory with
 * each broker's {@link OverlapAgent}.
 */
final class Overlap {

  static final String DIRECTORY_PROPERTY = "levee.faults.overlap";

  /** While this file exists, the leader overlaps its batches whatever their times are. */
  static final String FORCED = "forced";

  // Each process has a file of two counters, which outlasts a kill.
  static final int IN_FLIGHT = 0;
  static final int OVERLAPS = Integer.BYTES;
  static final int COUNTER_BYTES = 2 * Integer.BYTES;

  private final Path directory;

  Overlap(ClusterBuilder cluster, Path directory) throws IOException {
    this.directory = Files.createDirectory(directory);
    cluster.jvmOptions("-D" + DIRECTORY_PROPERTY + "=" + directory.toAbsolutePath());
  }

  static Path counters(Path directory, ProcessHandle broker) {
    return directory.resolve(broker.pid() + ".counters");
  }

  void force(boolean on) throws IOException {
    if (on) {
      Files.write(directory.resolve(FORCED), new byte[0]);
    } else {
      Files.deleteIfExists(directory.resolve(FORCED));
    }
  }

  /** The batches that any broker has begun while another one was unconfirmed. */
  long overlaps() throws IOException {
    long sum = 0;
    for (Path file : Directories.children(directory)) {
      sum += read(file, OVERLAPS);
    }
    return sum;
  }

  /** The broker's unconfirmed batches: now, or when it was killed. */
  int inFlight(ProcessHandle broker) throws IOException {
    return read(counters(directory, broker), IN_FLIGHT);
  }

  private static int read(Path file, int offset) throws IOException {
    byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    return bytes.length < COUNTER_BYTES ? 0 : ByteBuffer.wrap(bytes).getInt(offset);
  }
}
