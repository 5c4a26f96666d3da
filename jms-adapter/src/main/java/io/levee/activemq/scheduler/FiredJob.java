package io.levee.activemq.scheduler;

import io.levee.activemq.access.Request;
import io.levee.activemq.schema.DueJob;
import io.levee.activemq.schema.JobKey;
import io.levee.store.Bytes;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.TransactionId;

/**
 * A job that is being fired. The broker sends its message from the thread that fires it, or from
 * several that this one waits for; so the transaction that stores the message also notes where it
 * was stored. When the broker dies before the job is gone, it is fired again, and what was stored
 * then is left out: each destination gets the message once, also where one message goes to several.
 *
 * <p>Who stores the message holds the lock of this object from the question whether it {@link
 * #wasStoredIn} until {@link #storedIn}, so that every note has all destinations before it.
 *
 * <p>Destinations are told by the numbers that the store gives them.
 */
public final class FiredJob {

  /** Stands for the log of any topic. Logs have no numbers, and a job's copies commit together. */
  public static final int LOG_TOPIC = -1;

  private static final ScopedValue<FiredJob> CURRENT = ScopedValue.newInstance();

  /** By their ids, which the broker writes into the messages that it sends for them. */
  private static final Map<String, FiredJob> FIRING = new ConcurrentHashMap<>();

  private static final String ID_PROPERTY = "scheduledJobId";

  private final String collection;
  private final String id;
  private final JobKey key;
  private final List<Integer> stored = new ArrayList<>();
  private final List<Integer> storedBefore;
  private final boolean last;
  private final JobDelivery delivery;
  private final DeliveryBatch batch;
  private final long bytes;
  private volatile boolean belowStoreLimit = true;
  private volatile boolean aboveDiskReserve = true;
  private volatile Throwable refusal;
  private volatile boolean removed;
  private volatile TransactionId sentIn;

  /** A job that was stored in some destinations before; {@code last} when it goes afterwards. */
  FiredJob(
      String collection,
      DueJob due,
      List<Integer> storedBefore,
      boolean last,
      JobDelivery delivery,
      DeliveryBatch batch) {
    this.collection = collection;
    this.id = due.job().id();
    this.key = due.key();
    this.storedBefore = new ArrayList<>(storedBefore);
    this.last = last;
    this.delivery = delivery;
    this.batch = batch;
    this.bytes = due.job().payload().size();
  }

  public JobDelivery delivery() {
    return delivery;
  }

  public DeliveryBatch batch() {
    return batch;
  }

  /** Whether the job stands for a message that a consumer has failed to process. */
  public boolean isRedelivery() {
    return JobBatch.isRedelivery(id);
  }

  public long dueAtMillis() {
    return key.dueAtMillis();
  }

  /** The job that the calling thread fires, or empty when it fires none. */
  public static Optional<FiredJob> current() {
    return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
  }

  /**
   * The job that {@code message} is sent for, or empty when it is not sent for one.
   *
   * @param context who sends it: a client may send on what it got from a job
   */
  public static Optional<FiredJob> of(ConnectionContext context, Message message)
      throws IOException {
    if (CURRENT.isBound()
        || FIRING.isEmpty()
        || context == null
        || context.getConnector() != null) {
      return current();
    }
    return message.getProperty(ID_PROPERTY) instanceof String job
        ? Optional.ofNullable(FIRING.get(job))
        : Optional.empty();
  }

  /** Names the transaction that holds the job's copies. */
  public void sendIn(TransactionId transaction) {
    sentIn = transaction;
  }

  /** Whether {@code transaction} holds the job's copies. */
  public boolean isSentIn(TransactionId transaction) {
    return transaction.equals(sentIn);
  }

  /** Does {@code firing} as this job; what it throws is a refusal. */
  void during(Request firing) {
    FIRING.put(id, this);
    try {
      firing.runWith(CURRENT, this);
    } catch (Exception | Error e) {
      refusal = e;
    } finally {
      FIRING.remove(id, this);
    }
  }

  /**
   * Whether the destination got the message when the job was fired before. Each time that it got it
   * counts once.
   */
  public boolean wasStoredIn(int destinationId) {
    boolean before = storedBefore.remove(/* element */ (Integer) destinationId);
    if (before) {
      stored.add(destinationId);
    }
    return before;
  }

  /** Notes what the broker's flow control would have found. */
  public void noteRoom(boolean belowStoreLimit, boolean aboveDiskReserve) {
    this.belowStoreLimit = belowStoreLimit;
    this.aboveDiskReserve = aboveDiskReserve;
  }

  /** Notes that a copy of the message goes to a destination with this much room in its quota. */
  public void noteQuota(long roomBytes) {
    batch.countAgainstQuota(bytes, roomBytes);
  }

  /** Throws unless the message may be stored now. A job's last message frees its disk space. */
  public void requireRoom() throws IOException {
    if (!belowStoreLimit && !isRedelivery()) { // its message was admitted before
      delivery.waitBriefly();
      throw new IOException(
          "The store has reached the storeUsage limit. Consume messages, or raise the limit.");
    }
    if (!aboveDiskReserve && !last) {
      throw new IOException("The store has reached its disk reserve. Free some disk space.");
    }
  }

  /**
   * Notes in the transaction that stores the message that the destination gets it, or removes the
   * job there if that completes it. A message whose job goes then was in the store before, and may
   * use the disk reserve: else jobs that have filled a disk could never leave it.
   */
  public void noteStoredIn(int destinationId, StoreTransaction transaction) {
    if (last) {
      transaction.useReserve();
    }
    if (last && batch.isCommitting() && refusal == null && !delivery.waits()) {
      if (!removed) {
        key.delete(transaction, collection, id);
        removed = true;
      }
      return;
    }
    List<Integer> all = allStored();
    all.add(destinationId);
    ByteBuffer noted = ByteBuffer.allocate(Long.BYTES + all.size() * Integer.BYTES);
    noted.putLong(key.dueAtMillis());
    all.forEach(noted::putInt);
    transaction.put(collection, key.stored(), Bytes.wrap(noted.array()));
  }

  /** Whether the commit of its batch removes the job. */
  boolean isRemoved() {
    return removed;
  }

  /** The transaction has the message. */
  public void storedIn(int destinationId) {
    stored.add(destinationId);
  }

  /**
   * The store did not take the message, or not the destination that it is for: the job stays, and
   * is fired again.
   */
  public void refused(Exception reason) {
    refusal = reason;
  }

  /** Why the job has to be fired again, or empty when all went well. */
  Optional<Throwable> refusal() {
    return Optional.ofNullable(refusal);
  }

  /** Whether a crash cannot send the message again, once its transaction has committed. */
  synchronized boolean isStored() {
    return !stored.isEmpty();
  }

  /** Where the message is, from this firing and from those before. */
  private List<Integer> allStored() {
    List<Integer> all = new ArrayList<>(stored);
    all.addAll(storedBefore);
    return all;
  }

  /** The destinations that {@link #noteStoredIn} noted behind the time at which the job was due. */
  static List<Integer> read(Bytes noted) {
    List<Integer> ids = new ArrayList<>();
    for (ByteBuffer in = noted.asBuffer().position(Long.BYTES); in.hasRemaining(); ) {
      ids.add(in.getInt());
    }
    return ids;
  }
}
