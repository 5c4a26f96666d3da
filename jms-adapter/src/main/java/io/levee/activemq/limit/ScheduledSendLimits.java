package io.levee.activemq.limit;

import io.levee.activemq.access.StoreAccess;
import io.levee.activemq.scheduler.JobBatch;
import io.levee.activemq.scheduler.StoredJobSchedulers;
import io.levee.leveldb.StoreOptions;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreStatus;
import java.io.IOException;
import java.util.function.Supplier;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.command.Message;

/**
 * Applies the store's limits to a scheduled message when it is sent. The broker stores it only
 * after its transaction has committed, and enqueues it when it is due: too late to refuse it.
 */
public final class ScheduledSendLimits extends BrokerFilter {

  private final StoreAccess store;
  private final Supplier<StoreOptions> options;
  private final Supplier<TransactionLimits> limits;
  private final boolean storesJobs;

  public ScheduledSendLimits(
      Broker next,
      StoreAccess store,
      Supplier<StoreOptions> options,
      Supplier<TransactionLimits> limits) {
    super(next);
    this.store = store;
    this.options = options;
    this.limits = limits;
    this.storesJobs = next.getBrokerService().getJobSchedulerStore() instanceof StoredJobSchedulers;
  }

  @Override
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    if (isScheduled(message)) {
      if (message.isPersistent()) {
        limits.get().requireSize(message);
      }
      if (storesJobs) {
        requireRoomForJob(message);
        if (message.getDestination().isComposite() && !message.isInTransaction()) {
          JobBatch.storeTogether(() -> super.send(producer, message));
          return;
        }
      }
    }
    super.send(producer, message);
  }

  /** Whether a broker with a scheduler stores {@code message} as a job. */
  public static boolean isScheduled(Message message) throws IOException {
    return message.getProperty(ScheduledMessage.AMQ_SCHEDULED_ID) == null
        && (message.getProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY) != null
            || message.getProperty(ScheduledMessage.AMQ_SCHEDULED_PERIOD) != null
            || message.getProperty(ScheduledMessage.AMQ_SCHEDULED_CRON) != null);
  }

  private void requireRoomForJob(Message message) throws IOException {
    long bytes = message.getSize();
    long limit = Math.min(options.get().maxValueBytes(), options.get().maxTransactionBytes());
    if (bytes > limit) {
      throw Refusals.of(
          Code.VALUE_TOO_LARGE,
          "Cannot schedule a message of %d bytes: the limit is %d (64 MiB, or maxTransactionSize if lower). Send less, or send it without a delay."
              .formatted(bytes, limit));
    }
    if (!message.isInTransaction()) {
      return; // the job is stored during the send, so the store can refuse it
    }
    StoreStatus disk = store.call(open -> open.status());
    if (!disk.failure().isEmpty()) {
      store.call(open -> open.destinations()); // throws the failure, which is no full disk
    }
    if (disk.usableDiskBytes() - 2 * bytes < DiskSpaceCheck.requiredFreeBytes(disk)) {
      throw Refusals.of(
          Code.DISK_RESERVE,
          "Cannot schedule a message of %d bytes: the disk has %d bytes free and must keep %d. Free some space."
              .formatted(bytes, disk.usableDiskBytes(), DiskSpaceCheck.requiredFreeBytes(disk)));
    }
  }
}
