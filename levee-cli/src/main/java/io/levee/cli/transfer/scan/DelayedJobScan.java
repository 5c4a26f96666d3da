package io.levee.cli.transfer.scan;

import io.levee.store.DelayedJob;
import io.levee.store.Delays;
import io.levee.store.DestinationInfo;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/** Reads the delayed jobs of a queue in the order in which they become due. */
public final class DelayedJobScan {

  private static final int PAGE = 1_000;

  private final Delays jobs;
  private final DestinationInfo queue;
  private final Deque<DelayedJob> page = new ArrayDeque<>();
  private DelayedJob.Key last = new DelayedJob.Key(0, 0);
  private long read;

  public DelayedJobScan(Delays jobs, DestinationInfo queue) {
    this.jobs = jobs;
    this.queue = queue;
  }

  public boolean hasNext() throws IOException {
    if (page.isEmpty()) {
      page.addAll(jobs.jobsAfter(queue.destination(), last, PAGE).items());
    }
    if (page.isEmpty() && read != queue.delayedCount()) {
      throw new IOException(
          "%s should hold %d delayed jobs, but %d were found. Run 'levee check', and 'levee repair' if it reports damage."
              .formatted(queue.destination(), queue.delayedCount(), read));
    }
    return !page.isEmpty();
  }

  public DelayedJob next() {
    DelayedJob job = page.remove();
    last = job.key();
    read++;
    return job;
  }
}
