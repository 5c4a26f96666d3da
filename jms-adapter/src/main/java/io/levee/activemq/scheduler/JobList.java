package io.levee.activemq.scheduler;

import io.levee.activemq.schema.DueJob;
import io.levee.activemq.schema.JobKey;
import io.levee.store.ItemRequest;
import io.levee.store.Page;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.AbstractList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Set;
import org.apache.activemq.broker.scheduler.Job;
import org.apache.activemq.broker.scheduler.JobSupport;

/**
 * The jobs that are due between two times, read while somebody walks over them: one page is in
 * memory, whatever their number. The size is that of the moment when the list was made; jobs that
 * are fired meanwhile are not met any more, or not again when they wait for their next time.
 */
final class JobList extends AbstractList<Job> {

  private static final int PAGE = 100;

  private final JobTable table;
  private final ItemRequest request;
  private final int size;

  private JobList(JobTable table, ItemRequest request, int size) {
    this.table = table;
    this.request = request;
    this.size = size;
  }

  static List<Job> of(JobTable table, long fromMillis, long throughMillis) throws IOException {
    long from = Math.max(fromMillis, table.earliest().millis());
    if (from > throughMillis) {
      return List.of();
    }
    ItemRequest request = JobKey.dueBetween(from, throughMillis, PAGE);
    int size = 0;
    for (Iterator<Job> each = new JobList(table, request, 0).iterator(); each.hasNext(); ) {
      each.next();
      size++;
    }
    return new JobList(table, request, size);
  }

  @Override
  public int size() {
    return size;
  }

  /** Walks there. */
  @Override
  public Job get(int index) {
    Iterator<Job> each = iterator();
    for (int i = 0; i < index && each.hasNext(); i++) {
      each.next();
    }
    if (index < 0 || !each.hasNext()) {
      throw new IndexOutOfBoundsException("job " + index + " of " + size);
    }
    return each.next();
  }

  @Override
  public Iterator<Job> iterator() {
    return new Walk();
  }

  private final class Walk implements Iterator<Job> {
    private ItemRequest next = request;
    private Iterator<DueJob> page = List.<DueJob>of().iterator();
    private boolean more = true;
    private final Set<Long> listedOfMany = new HashSet<>(); // of jobs that are due more than once

    @Override
    public boolean hasNext() {
      while (!page.hasNext() && more) {
        turnPage();
      }
      return page.hasNext();
    }

    private void turnPage() {
      try {
        Page<DueJob> read = table.due(next);
        page = read.items().stream().filter(this::isNew).iterator();
        more = read.more();
        if (more) {
          next = next.after(read.items().getLast().key().job());
        }
      } catch (IOException e) {
        throw new UncheckedIOException("Cannot list the scheduled jobs", e);
      }
    }

    /** One that is fired meanwhile comes to lie behind those that were not read yet. */
    private boolean isNew(DueJob due) {
      boolean again = due.job().isCron() || due.job().repeat() != 0 || due.job().fired() > 0;
      return !again || listedOfMany.add(due.key().number());
    }

    @Override
    public Job next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return new ListedJob(page.next(), table);
    }
  }

  /** A job as the broker shows it to people. */
  private static final class ListedJob implements Job {

    private final DueJob due;
    private final JobTable table;
    private String destinationName;

    ListedJob(DueJob due, JobTable table) {
      this.due = due;
      this.table = table;
    }

    @Override
    public String getJobId() {
      return due.job().id();
    }

    @Override
    public int getRepeat() {
      return due.job().repeat();
    }

    @Override
    public long getStart() {
      return due.job().startMillis();
    }

    @Override
    public long getDelay() {
      return due.job().delayMillis();
    }

    @Override
    public long getPeriod() {
      return due.job().periodMillis();
    }

    @Override
    public String getCronEntry() {
      return due.job().cron();
    }

    @Override
    public byte[] getPayload() {
      return due.job().payload().toArray();
    }

    @Override
    public String getStartTime() {
      return JobSupport.getDateTime(getStart());
    }

    @Override
    public String getNextExecutionTime() {
      return JobSupport.getDateTime(due.key().dueAtMillis());
    }

    /** How often it was fired until now, and not until it was listed: a program may watch it. */
    @Override
    public int getExecutionCount() {
      try {
        return table.find(getJobId()).orElse(due.job()).fired();
      } catch (IOException e) {
        return due.job().fired();
      }
    }

    /** The broker reads it from the payload and sets it. */
    @Override
    public String getDestinationName() {
      return destinationName;
    }

    @Override
    public void setDestinationName(String destinationName) {
      this.destinationName = destinationName;
    }

    @Override
    public String toString() {
      return "Job " + getJobId() + ", due " + getNextExecutionTime();
    }
  }
}
