package io.levee.activemq.host;

import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Topic;

/** Releases what a send holds in its destination while it waits for the store's limit. */
public final class WaitingSends {

  /** {@link PrivateMembers#requireAll} checks that it exists. */
  private static final VarHandle PENDING_SENDS =
      new MemberLookup().field(Queue.class, "pendingSends", AtomicInteger.class);

  /** Null before ActiveMQ 6.3, where a send locks the topic's monitor. */
  private static final VarHandle SEND_LOCK =
      new MemberLookup().field(Topic.class, "sendLock", ReentrantLock.class);

  private WaitingSends() {}

  /** A queue turns its cursor cache back on only while it counts no other send as pending. */
  public static void addPending(Queue queue, int sends) {
    ((AtomicInteger) PENDING_SENDS.get(queue)).addAndGet(sends);
  }

  /** Sleeps for up to {@code millis}, and without a topic's lock if the thread has it. */
  @SuppressWarnings("WaitNotInLoop") // the caller polls
  public static void sleepUnlocked(Destination destination, long millis)
      throws InterruptedException {
    if (SEND_LOCK != null
        && destination instanceof Topic topic
        && SEND_LOCK.get(topic) instanceof ReentrantLock lock
        && lock.isHeldByCurrentThread()) {
      lock.unlock();
      try {
        Thread.sleep(millis);
      } finally {
        lock.lock();
      }
    } else if (Thread.holdsLock(destination)) {
      destination.wait(millis);
    } else {
      Thread.sleep(millis);
    }
  }
}
