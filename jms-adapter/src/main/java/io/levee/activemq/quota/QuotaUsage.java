package io.levee.activemq.quota;

import io.levee.activemq.limit.DestinationSettings;
import io.levee.activemq.limit.InternalSend;
import io.levee.activemq.scheduler.FiredJob;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.usage.StoreUsage;

/**
 * The {@code storeUsage} of a destination with a quota. It is full when the broker's is, or when
 * the quota is reached, and the destination then applies its own flow control.
 */
final class QuotaUsage extends StoreUsage {

  /**
   * The callers that a quota never holds back. A destination runs the sends that its memory limit
   * has postponed on its dispatch thread, and a move pauses the target's dispatch, so no consumer
   * could make room for either. A move also adds nothing to the store.
   */
  private static final Set<String> EXEMPT_CALLERS =
      Set.of(
          Queue.class.getName() + ".iterate",
          Topic.class.getName() + ".iterate",
          Queue.class.getName() + ".moveMessageTo",
          "io.levee.activemq.edit.EditTransaction.resend");

  private final QuotaAccount.Member member;

  /** Whether the thread's send got room, if it has already waited in {@link #sendAfterWait}. */
  private final ThreadLocal<Boolean> gotRoom = new ThreadLocal<>();

  QuotaUsage(StoreUsage broker, QuotaAccount.Member member) {
    super(broker, "quota");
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
    if (!member.isAtQuota() || InternalSend.isDeadLetter() || Boolean.TRUE.equals(gotRoom.get())) {
      return false;
    }
    Optional<FiredJob> job = InternalSend.job();
    if (job.isPresent()) { // it must not block the scheduler, so the store refuses it instead
      job.get().noteRoom(false, true);
      return false;
    }
    return !hasExemptCaller();
  }

  private static boolean hasExemptCaller() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames
                    .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                    .anyMatch(EXEMPT_CALLERS::contains));
  }

  /** Waits for both limits at once, so that neither is exceeded and the timeout runs only once. */
  @Override
  public boolean waitForSpace(long timeoutMillis, int highWaterMark) throws InterruptedException {
    long begin = System.nanoTime();
    while (isFull(highWaterMark)) {
      if (Boolean.FALSE.equals(gotRoom.get())
          || (timeoutMillis > 0
              && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin) >= timeoutMillis)) {
        return false;
      }
      Thread.sleep(getPollingTime());
    }
    return true;
  }

  /**
   * Waits for the quota, and then runs {@code send}, which the topic accepts or refuses at once. A
   * topic would wait under its lock, and so hold up the scheduler and dead letters.
   */
  void sendAfterWait(Topic topic, ProducerBrokerExchange producer, StoreQuotas.Send send)
      throws Exception {
    Boolean outer = gotRoom.get();
    gotRoom.set(!holdsBackSend() || awaitRoom(topic, producer));
    try {
      send.run();
    } finally {
      gotRoom.set(outer);
    }
  }

  private boolean awaitRoom(Topic topic, ProducerBrokerExchange producer)
      throws InterruptedException {
    ConnectionContext context = producer.getConnectionContext();
    boolean mayRefuse = !context.isNetworkConnection();
    if (mayRefuse && DestinationSettings.failsAtOnce(topic)) {
      return false;
    }
    long timeout = mayRefuse ? DestinationSettings.timeoutMillis(topic) : 0;
    long begin = System.nanoTime();
    topic.getDestinationStatistics().getBlockedSends().increment();
    producer.blockingOnFlowControl(true);
    try {
      while (member.isAtQuota()) {
        long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
        if (context.getStopping().get() || (timeout > 0 && waited >= timeout)) {
          return false;
        }
        Thread.sleep(getPollingTime());
      }
      return true;
    } finally {
      producer.blockingOnFlowControl(false);
    }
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
