package io.levee.faults.cluster;

import io.levee.system.ClusterFailure;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;

/** A campaign of {@code scripts/cluster-campaign}. */
public interface ClusterCampaign {

  /**
   * The parameters of one run.
   *
   * @param directory an empty directory for data and logs. The caller deletes it after a good run.
   * @param rounds the number of faults
   * @param seed fixes the random choices, but not thread timing
   * @param out receives progress lines
   */
  record Run(Path directory, int rounds, long seed, PrintStream out) {}

  /** Returns the name on the command line. */
  String name();

  /** Returns the number of rounds without {@code --rounds}. */
  int fullRounds();

  /** Throws if this machine cannot run the campaign. */
  default void checkPrerequisites() throws IOException {}

  /**
   * Runs the campaign and returns its counts as one line.
   *
   * @throws ClusterFailure if the cluster broke a guarantee
   */
  String run(Run run) throws Exception;
}
