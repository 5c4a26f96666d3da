package io.levee.faults.harness;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;

/** Clients that record in the history what they do and what they are told. */
public interface Workload extends Closeable {

  /** How hard the clients work. A light load leaves the CPUs to the processes that restart. */
  public enum Pace {
    IDLE,
    LIGHT,
    FULL
  }

  /** Starts the clients, once the topology runs. */
  void start() throws Exception;

  default void setPace(Pace pace) {}

  /** Waits for the work that the next fault must interrupt, if the clients seldom do it. */
  default void aim(SplittableRandom random) throws Exception {}

  /** Returns the names in the history of the clients that must go on after each fault. */
  default List<String> clients() {
    return List.of();
  }

  /** Runs after each round, for a workload that has to restart or drive its clients. */
  default void resume() throws Exception {}

  /** Stops the clients, and records all that is left in their queues and tables as consumed. */
  void finish() throws Exception;

  /** Whether to finish and check a bad series too. That may change the data that it keeps. */
  default boolean finishesAfterFailure() {
    return false;
  }

  /** Ends the clients without waiting for the topology. */
  @Override
  default void close() throws IOException {}
}
