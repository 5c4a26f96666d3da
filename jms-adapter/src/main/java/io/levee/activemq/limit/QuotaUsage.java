package io.levee.activemq.limit;

import io.levee.activemq.access.Request;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.host.QuotaCallers;
import io.levee.activemq.scheduler.FiredJob;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.BrokerStoppedException;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.BaseDestination;
import org.apache.activemq.usage.StoreUsage;

/**
 * The {@code storeUsage} of a destination with a quota. It is full when the broker's is, or when
 * the quota is reached, and the destination then applies its own flow control.
 *
 * <p>A {@code DestinationFilter} cannot replace it. The broker leaves a moved durable subscription
 * in a wrapped topic, and a filter would block the sends that the memory limit only postpones.
 */
final class QuotaUsage extends StoreUsage {

  private final BrokerService broker;
  private final BaseDestination destination;
  private final AtomicInteger waitingSends = new AtomicInteger();
  private final QuotaAccount.Member member;

  /** Whether the thread's send got room, if it has already waited in {@link #sendAfterWait}. */
  private final ThreadLocal<Boolean> gotRoom = new ThreadLocal<>();

  QuotaUsage(BrokerService broker, BaseDestination destination, QuotaAccount.Member member) {
    super(broker.getProducerSystemUsage().getStoreUsage(), "quota");
    this.broker = broker;
    this.destination = destination;
    this.member = member;
    setLimit(member.account().rule().limitBytes());
  }

  @Override
  protected long retrieveUsage() {
    return member.account().usedBytes();
  }

  /** The broker quotes this in its error, so it is the limit that holds the send back. */
  @Override
  public long getLimit() {
    long quota = super.getLimit();
    return retrieveUsage() >= quota ? quota : getParent().getLimit();
  }

  /** {@code storeUsageHighWaterMark} is a percentage of the broker's limit only. */
  @Override
  public boolean isFull(int highWaterMark) {
    return getParent().isFull(highWaterMark) || holdsBackSend();
  }

  /** Whether the quota blocks or refuses the calling thread's send. */
  boolean holdsBackSend() {
    boolean atQuota = member.isAtQuota();
    Optional<FiredJob> job = InternalSend.job();
    if (job.isPresent()) {
      job.get().noteQuota(member.account().rule().limitBytes() - retrieveUsage());
    }
    if (!atQuota || InternalSend.isDeadLetter() || Boolean.TRUE.equals(gotRoom.get())) {
      return false;
    }
    if (job.isPresent()) { // it must not block the scheduler, so the store refuses it instead
      job.get().noteRoom(false, true);
      return false;
    }
    return !InternalSend.isEdit() && !QuotaCallers.isExempt();
  }

  /** Waits for both limits at once, so that neither is exceeded and the timeout runs only once. */
  @Override
  public boolean waitForSpace(long timeoutMillis, int highWaterMark) throws InterruptedException {
    return Boolean.FALSE.equals(gotRoom.get())
        ? !isFull(highWaterMark)
        : waitWhile(() -> isFull(highWaterMark), timeoutMillis);
  }

  /**
   * Waits for the quota, and then runs {@code send}, which the topic accepts or refuses at once. A
   * forwarded copy has to wait in the topic instead. It already has its sequence number there,
   * which later sends can overtake, as they do one in a transaction.
   */
  void sendAfterWait(ProducerBrokerExchange producer, Request send) throws Exception {
    Boolean outer = gotRoom.get();
    gotRoom.set(!holdsBackSend() || awaitRoom(producer));
    try {
      send.run();
    } finally {
      gotRoom.set(outer);
    }
  }

  /** Applies the destination's flow control ahead of it. Returns false if the send must fail. */
  boolean awaitRoom(ProducerBrokerExchange producer) throws InterruptedException {
    ConnectionContext context = producer.getConnectionContext();
    boolean mayRefuse = !context.isNetworkConnection();
    if (mayRefuse && DestinationSettings.failsAtOnce(destination)) {
      return false;
    }
    long timeout = mayRefuse ? DestinationSettings.timeoutMillis(destination) : 0;
    destination.getDestinationStatistics().getBlockedSends().increment();
    producer.blockingOnFlowControl(true);
    try {
      return waitWhile(() -> member.isAtQuota() && !context.getStopping().get(), timeout)
          && !context.getStopping().get();
    } finally {
      producer.blockingOnFlowControl(false);
    }
  }

  /** Returns false at the timeout, which is 0 for none. */
  private boolean waitWhile(BooleanSupplier blocked, long timeoutMillis)
      throws InterruptedException {
    long begin = System.nanoTime();
    waitingSends.incrementAndGet();
    try {
      while (blocked.getAsBoolean()) {
        if (timeoutMillis > 0
            && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin) >= timeoutMillis) {
          return false;
        }
        if (!holdsBackSend()) { // the broker's own limit
          Thread.sleep(getPollingTime());
        } else if (broker.isStopping()) { // the context of a concurrentSend is never told
          throw new BrokerStoppedException(
              "The broker stopped while a send was blocked by a store quota. Send it again.");
        } else { // the scheduler and dead letters need a topic's lock
          PrivateMembers.sleepUnlocked(destination, getPollingTime());
        }
      }
      return true;
    } finally {
      waitingSends.decrementAndGet();
    }
  }

  /** A send notices room only at its next check, and the broker repeats its wait every second. */
  boolean mayHaveWaitingSends() {
    return member.isAtQuota() || waitingSends.get() > 0;
  }

  QuotaAccount.Member member() {
    return member;
  }

  /** The broker logs this, and the inherited percentage is not kept up to date. */
  @Override
  public String toString() {
    return "Quota(%s) usage=%d, limit=%d;Parent:%s"
        .formatted(member.account().rule().name(), retrieveUsage(), super.getLimit(), getParent());
  }
}
