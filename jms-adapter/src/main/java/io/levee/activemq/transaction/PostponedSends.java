package io.levee.activemq.transaction;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.activemq.transaction.Synchronization;
import org.apache.activemq.transaction.Transaction;

/**
 * The sends of one transaction that flow control has postponed. It is registered as a
 * synchronization, so it is released when the transaction ends. All instances are equal, so that a
 * transaction can look up its own.
 */
final class PostponedSends extends Synchronization {

  /**
   * How long a commit waits for each send. The wait must be bounded: it blocks the connection,
   * whose own consumers may be the ones that have to free space.
   */
  private static final Duration WAIT = Duration.ofSeconds(5);

  private static final PostponedSends ANY = new PostponedSends();

  private final Queue<PostponableSend> sends = new ConcurrentLinkedQueue<>();

  private PostponedSends() {}

  static void add(Transaction transaction, PostponableSend send) {
    if (transaction.findMatching(ANY) == null) {
      transaction.addSynchronization(new PostponedSends());
    }
    // Two connections of one XA branch may both have added one. The lookup finds the first.
    ((PostponedSends) transaction.findMatching(ANY)).sends.add(send);
  }

  /** Returns when the transaction has all of its sends or is marked for rollback. */
  static void await(Transaction transaction) throws InterruptedException {
    if (transaction.findMatching(ANY) instanceof PostponedSends postponed) {
      for (PostponableSend send : postponed.sends) {
        send.await(WAIT);
      }
    }
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PostponedSends;
  }

  @Override
  public int hashCode() {
    return PostponedSends.class.hashCode();
  }
}
