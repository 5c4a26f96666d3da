package io.levee.activemq.scheduler;

import io.levee.store.CommitDurability;
import java.util.ArrayList;
import java.util.List;

/**
 * Stores the jobs of one send in one transaction. The broker makes a job for each part of a
 * composite name. After a crash between them, it would take the client's resend for a duplicate.
 */
public final class JobBatch {

  /** A send that schedules jobs on the calling thread. */
  public interface Send {
    void run() throws Exception;
  }

  private static final ThreadLocal<List<JobTable.NewJob>> COLLECTED = new ThreadLocal<>();

  private JobBatch() {}

  /** Returns when all jobs of {@code send} are durable. If it fails, none is stored. */
  public static void storeTogether(Send send) throws Exception {
    List<JobTable.NewJob> jobs = new ArrayList<>();
    COLLECTED.set(jobs);
    try {
      send.run();
    } finally {
      COLLECTED.remove();
    }
    if (!jobs.isEmpty()) {
      jobs.get(0).table().add(jobs, CommitDurability.SYNC); // a broker has one scheduler
    }
  }

  /** Takes over {@code job}, or returns false if the caller has to store it. */
  static boolean tryAdd(JobTable.NewJob job) {
    List<JobTable.NewJob> jobs = COLLECTED.get();
    return jobs != null && jobs.add(job);
  }
}
