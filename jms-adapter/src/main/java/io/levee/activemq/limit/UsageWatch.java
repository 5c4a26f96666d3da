package io.levee.activemq.limit;

import io.levee.activemq.access.AdapterLog;
import io.levee.store.FlowControlReason;
import io.levee.store.StoreStatus;
import io.levee.store.worker.OomSafeLoop;
import java.io.File;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.activemq.advisory.AdvisorySupport;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.BaseDestination;
import org.apache.activemq.usage.JobSchedulerUsage;
import org.apache.activemq.usage.SystemUsage;
import org.apache.activemq.usage.Usage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches {@code systemUsage} for one start of a broker: raises the disk limits when space appears,
 * and notes why producers are blocked. It has its own thread, because tasks on the broker's timer
 * can wait for space too.
 */
public final class UsageWatch {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final long INTERVAL_MILLIS = 500;

  private final BrokerService broker;
  private final Supplier<Optional<StoreStatus>> status;
  private final BooleanSupplier quotaIsReached;
  private final DiskLimit store;
  private final DiskLimit temp;
  private final DiskLimit jobs;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile Optional<Set<FlowControlReason>> reasons = Optional.empty();

  /**
   * Records the configured limits. Call it before the wait for the lock, during which the disk can
   * grow and JMX can change them.
   *
   * @param status the store's status; empty while it is closed
   * @param quotaIsReached checks the store quotas
   */
  public UsageWatch(
      BrokerService broker,
      File directory,
      Supplier<Optional<StoreStatus>> status,
      BooleanSupplier quotaIsReached) {
    this.quotaIsReached = quotaIsReached;
    this.broker = broker;
    this.status = status;
    SystemUsage usage = broker.getSystemUsage();
    JobSchedulerUsage jobUsage = usage.getJobSchedulerUsage();
    store =
        new DiskLimit(
            "storeUsage",
            FlowControlReason.STORE_LIMIT,
            usage.getStoreUsage(),
            () -> directory,
            this::storeIsAtReserve);
    temp =
        new DiskLimit(
            "tempUsage",
            FlowControlReason.TEMP_LIMIT,
            usage.getTempUsage(),
            broker::getTmpDataDirectory,
            this::tempIsAtReserve);
    jobs =
        new DiskLimit(
            "jobSchedulerUsage",
            FlowControlReason.SCHEDULER_LIMIT,
            jobUsage,
            () -> jobUsage.getStore() == null ? directory : jobUsage.getStore().getDirectory(),
            () -> false);
    List.of(store, temp, jobs).forEach(DiskLimit::remember);
  }

  /** Starts watching, once the store is open. */
  public void start() {
    reasons = Optional.of(Set.of());
    Thread.ofPlatform()
        .daemon()
        .name("levee-usage-watch")
        .start(new OomSafeLoop(this::run, LOG::warn));
  }

  /** Does not wait for a check, whose disk may hang. */
  public void stop() {
    stopped.countDown();
  }

  /** The result of the last check; empty before the start and after the stop. Never blocks. */
  public Optional<Set<FlowControlReason>> reasons() {
    return stopped.getCount() == 0 ? Optional.empty() : reasons;
  }

  private void run() {
    boolean failing = false;
    try {
      while (!stopped.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
        try {
          if (broker.isStarted() && !broker.isStopping()) {
            check();
          }
          failing = false;
        } catch (RuntimeException | OutOfMemoryError e) {
          if (!failing) {
            LOG.warn("Cannot check the limits of systemUsage, will retry", e);
          }
          failing = true;
        }
      }
    } catch (InterruptedException e) {
      LOG.warn("Interrupted: the limits of systemUsage no longer follow the disk", e);
    }
  }

  private void check() {
    // Asking a failed store for its size would report the failure to the broker again.
    if (status.get().filter(open -> open.failure().isEmpty()).isEmpty()) {
      reasons = Optional.of(Set.of());
      return;
    }
    List.of(store, temp, jobs).forEach(DiskLimit::followDisk);
    Set<FlowControlReason> found = EnumSet.noneOf(FlowControlReason.class);
    int storePercent = 100;
    for (BaseDestination destination : destinations()) {
      inherit(destination.getSystemUsage().getStoreUsage());
      inherit(destination.getSystemUsage().getTempUsage());
      if (destination.getMessageStore() != null) {
        storePercent = Math.min(storePercent, destination.getStoreUsageHighWaterMark());
      }
      if (destination.isProducerFlowControl() && destination.getMemoryUsage().isFull()) {
        found.add(FlowControlReason.MEMORY_LIMIT);
      }
    }
    store.addReasons(found, storePercent);
    if (quotaIsReached.getAsBoolean()) {
      found.add(FlowControlReason.STORE_QUOTA);
    }
    temp.addReasons(found, 100);
    jobs.addReasons(found, 100);
    reasons = Optional.of(Collections.unmodifiableSet(found));
  }

  /** A destination misses a change of the limit between its creation and its start. */
  private static void inherit(Usage<?> usage) {
    Usage<?> parent = usage.getParent();
    if (parent != null && usage.getUsagePortion() == 1 && usage.getLimit() != parent.getLimit()) {
      DiskLimit.recompute(usage);
    }
  }

  private List<BaseDestination> destinations() {
    return DestinationSettings.all(broker)
        .filter(each -> !AdvisorySupport.isAdvisoryTopic(each.getActiveMQDestination()))
        .flatMap(each -> DestinationSettings.base(each).stream())
        .toList();
  }

  private boolean storeIsAtReserve() {
    return status.get().filter(DiskSpaceCheck::isAtReserve).isPresent();
  }

  private boolean tempIsAtReserve() {
    return broker.getSystemUsage().getTempUsage().getStore() instanceof TemporaryLists lists
        && lists.size() > 0
        && status
            .get()
            .filter(open -> lists.getDirectory().getUsableSpace() < open.reserveBytes())
            .isPresent();
  }
}
