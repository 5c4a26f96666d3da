package io.levee.cli.transfer.scan;

import io.levee.cli.message.RawBody;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.read.DelayedJobs;
import io.levee.store.DestinationInfo;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;

/** Reads the delayed jobs of a queue in the order in which they become due. */
public final class DelayedJobScan {

  private final DelayedJobs jobs;
  private final DestinationInfo queue;
  private final Deque<DelayedJobs.Job> page = new ArrayDeque<>();
  private Due next = Due.FIRST;
  private long read;

  public DelayedJobScan(DelayedJobs jobs, DestinationInfo queue) {
    this.jobs = jobs;
    this.queue = queue;
  }

  public boolean hasNext() throws IOException {
    if (page.isEmpty()) {
      page.addAll(jobs.page(queue.destination(), next));
    }
    if (page.isEmpty() && read != queue.delayedCount()) {
      throw new IOException(
          "%s should hold %d delayed jobs, but %d were found. Run 'levee check', and 'levee repair' if it reports damage."
              .formatted(queue.destination(), queue.delayedCount(), read));
    }
    return !page.isEmpty();
  }

  public DelayedJobs.Job next() {
    DelayedJobs.Job job = page.remove();
    next = job.due().next();
    read++;
    return job;
  }

  /** The body of {@code job}, which is read only when it is opened. */
  public RawBody body(DelayedJobs.Job job) {
    return new RawBody() {
      @Override
      public long size() {
        return job.entry().bodySize();
      }

      @Override
      public InputStream open() {
        return jobs.openBody(queue.destination(), job);
      }
    };
  }
}
