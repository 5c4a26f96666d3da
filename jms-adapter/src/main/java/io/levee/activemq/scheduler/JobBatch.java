package io.levee.activemq.scheduler;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Takes the jobs of one send from the scheduler, so that the caller can commit them. */
public final class JobBatch {

  /** A send that schedules jobs on the calling thread. */
  public interface Send {
    void run() throws Exception;
  }

  private static final ThreadLocal<List<NewJob>> COLLECTED = new ThreadLocal<>();

  private JobBatch() {}

  /** Returns the jobs of {@code send}, one for each part of a composite name. None is stored. */
  public static List<NewJob> collect(Send send) throws Exception {
    List<NewJob> jobs = new ArrayList<>(1);
    COLLECTED.set(jobs);
    try {
      send.run();
    } finally {
      COLLECTED.remove();
    }
    return jobs;
  }

  /** The jobs of the send that this thread collects, if there is one. */
  static Optional<List<NewJob>> current() {
    return Optional.ofNullable(COLLECTED.get());
  }
}
