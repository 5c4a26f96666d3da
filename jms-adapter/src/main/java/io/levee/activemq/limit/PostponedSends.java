package io.levee.activemq.limit;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.activemq.transaction.Synchronization;
import org.apache.activemq.transaction.Transaction;

/**
 * The sends of one transaction that flow control has postponed. The transaction keeps them among
 * its synchronizations, so they go when it ends. All instances are equal, for that lookup.
 */
final class PostponedSends extends Synchronization {

  /**
   * How long a commit waits for each send. The wait blocks the connection, whose own consumers may
   * be the ones that have to make room.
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
