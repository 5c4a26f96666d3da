package io.levee.activemq.scheduler;

import io.levee.activemq.schema.JobKey;
import io.levee.activemq.schema.StoredJob;
import io.levee.store.Bytes;
import io.levee.store.MessageIdentity;
import io.levee.store.StoreTransaction;
import jakarta.jms.MessageFormatException;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/** A valid job that is not stored yet. Its delay starts when a transaction writes it. */
public final class NewJob {

  /** A job's two keys, the fields of its value, and the store's overhead for them in a branch. */
  private static final long OVERHEAD_BYTES = 640;

  private final JobTable table;
  private final Optional<MessageIdentity> sent;
  private final long bytes;
  private StoredJob job; // null once written, so that a prepared branch does not hold the payload
  private volatile long dueAtMillis = Long.MAX_VALUE;

  NewJob(JobTable table, StoredJob job, Optional<MessageIdentity> sent) {
    this.table = table;
    this.job = job;
    this.sent = sent;
    this.bytes =
        OVERHEAD_BYTES + 3L * job.id().length() + job.cron().length() + job.payload().size();
  }

  /** What the job adds to a commit batch. */
  public long bytes() {
    return bytes;
  }

  /** The payload that the job holds now. */
  public Bytes payload() {
    return job.payload();
  }

  /** Lets a caller keep the payload outside the heap, and put it back before the write. */
  public void setPayload(Bytes payload) {
    job = job.withPayload(payload);
  }

  /** The identity by which the broker recognizes a resend of the job's message. */
  public Optional<MessageIdentity> sent() {
    return sent;
  }

  /** Adds the job to {@code transaction}. Call it once, and {@link #announce} after the commit. */
  public void write(StoreTransaction transaction, long nowMillis) {
    start(nowMillis).accept(transaction);
  }

  /** In place of {@link #write}, returns a write that can be repeated in another transaction. */
  public Consumer<StoreTransaction> start(long nowMillis) {
    StoredJob started = job.withStart(JobTimes.rounded(nowMillis));
    job = null;
    try {
      dueAtMillis = JobTimes.first(started);
      JobKey key = new JobKey(dueAtMillis, table.nextNumber());
      String id = started.id();
      Bytes value = started.toBytes();
      return transaction -> table.put(transaction, key, id, value);
    } catch (MessageFormatException | IOException e) {
      throw new IllegalStateException("Cannot store job " + started.id() + ": " + e, e);
    }
  }

  /** Tells the dispatcher when the job is due. Does no harm if the commit has failed. */
  public void announce() {
    table.earliest().add(dueAtMillis);
  }
}
