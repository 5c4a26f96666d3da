package io.levee.faults.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/** One kind of fault. Its rounds run in series, and the rounds of a series share a store. */
public interface Campaign {

  /** Consecutive rounds on one thread. */
  public interface Series extends AutoCloseable {

    /** Runs one round and returns the name of its good outcome. */
    String run(SplittableRandom random) throws IOException, InterruptedException, BadRoundException;

    /** Saves what is needed to analyse the round that has just failed. */
    void keep(Path target) throws IOException;

    @Override
    void close() throws IOException;
  }

  String name();

  /** The number of rounds in a full run. */
  int fullRounds();

  int maxSeriesLength();

  /** How many series cover the main variants. A short run shortens its series to reach that. */
  default int variants() {
    return 2;
  }

  /** Whether a round starts from the store that the previous round left. */
  default boolean isCumulative() {
    return true;
  }

  default int threadsPerJob() {
    return 1;
  }

  /** Throws if this machine cannot run the campaign. */
  default void checkPrerequisites() throws IOException {}

  /** Releases what the series share, after the last round. Returns more lines for the summary. */
  default List<String> finish() {
    return List.of();
  }

  /** Starts a series. Its {@code number} selects among the campaign's variants. */
  Series start(Testbed testbed, int number, SplittableRandom random) throws IOException;
}
