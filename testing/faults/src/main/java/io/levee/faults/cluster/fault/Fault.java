package io.levee.faults.cluster.fault;

import io.levee.system.ClusterBuilder;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Path;

/** One kind of fault. An instance serves one run. */
interface Fault extends AutoCloseable {

  /** Throws if this machine cannot inject the fault. */
  default void checkPrerequisites() throws IOException {}

  /** Creates what the fault needs before the cluster starts. */
  default void prepare(ClusterBuilder cluster, Path directory)
      throws IOException, InterruptedException {}

  /** Injects the fault and ends it. Returns the variant, for the counts. */
  String inject(Round round) throws IOException, InterruptedException, JMSException;

  /** Releases what {@link #prepare} has created. The nodes have ended. */
  @Override
  default void close() throws IOException {}
}
