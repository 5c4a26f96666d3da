package io.levee.faults.jobs;

import io.levee.faults.history.Entry;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import java.util.HashMap;
import java.util.Map;

/** Follows the jobs' steps in the history. No job may start early, or kill the process for ever. */
final class Steps {

  enum Step {
    /** Is written before the send commits, so the time is known in any case. */
    DUE,
    STARTS,
    FAILS,
    KILLS
  }

  private record Try(long job, int attempt) {}

  /** A job may kill once unmarked, twice marked, and then once per attempt. */
  static final int MAX_KILLS = 3 + Mix.ATTEMPTS;

  private static final String CLIENT = "job";

  private final History history;
  private final long backoffMillis;
  private final Map<Long, Long> dueAt = new HashMap<>();
  private final Map<Try, Long> retryAt = new HashMap<>();
  private final Map<Long, Integer> kills = new HashMap<>();
  private int followed;

  Steps(History history, long backoffMillis) {
    this.history = history;
    this.backoffMillis = backoffMillis;
  }

  static void write(History history, Step step, long job, int attempt, long millis) {
    history.write(CLIENT, Entry.NONE, Event.STEP, step + " " + job + " " + attempt + " " + millis);
  }

  /**
   * Checks the steps of the process that has just ended.
   *
   * @param lapsed whether one of its leases expired, after which a job is retried without a backoff
   */
  void follow(boolean lapsed) {
    for (Entry entry : history.entries(followed)) {
      followed++;
      if (entry.client().equals(CLIENT)) {
        String[] words = entry.detail().split(" ", -1);
        Try at = new Try(Long.parseLong(words[1]), Integer.parseInt(words[2]));
        follow(Step.valueOf(words[0]), at, Long.parseLong(words[3]), lapsed);
      }
    }
  }

  private void follow(Step step, Try at, long millis, boolean lapsed) {
    Try next = new Try(at.job(), at.attempt() + 1);
    switch (step) {
      case DUE -> dueAt.put(at.job(), millis);
      case FAILS -> retryAt.put(next, lapsed ? 0 : millis + backoffMillis);
      case STARTS -> {
        requireAfter(dueAt.getOrDefault(at.job(), 0L), at, millis, "it was due");
        requireAfter(retryAt.getOrDefault(at, 0L), at, millis, "the end of its backoff");
        retryAt.remove(next); // a repetition: that failure was never stored
      }
      case KILLS -> {
        int count = kills.merge(at.job(), 1, Integer::sum);
        Finding.CRASHED.unless(
            count <= MAX_KILLS, "Job " + at.job() + " has killed the process " + count + " times");
      }
    }
  }

  private static void requireAfter(long earliest, Try at, long millis, String what) {
    Finding.EARLY.unless(
        millis >= earliest,
        "Attempt %d at job %d started %d ms before %s"
            .formatted(at.attempt(), at.job(), earliest - millis, what));
  }
}
