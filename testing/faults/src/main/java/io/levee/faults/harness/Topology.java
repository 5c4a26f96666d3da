package io.levee.faults.harness;

import java.io.Closeable;
import java.io.IOException;

/** The processes and disks that run the product. An instance serves one series of rounds. */
public interface Topology extends Closeable {

  /** Starts the processes. The workloads exist by then, and may have changed their settings. */
  default void start() throws Exception {}

  /** Waits until it has recovered from a round's faults. */
  default void recover() throws Exception {}

  /** Ends its processes and unmounts its disks. Their files stay. */
  @Override
  default void close() throws IOException {}
}
