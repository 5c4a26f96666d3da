package io.levee.activemq.fanout;

import io.levee.activemq.host.PrivateMembers;
import java.util.Optional;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.Message;
import org.apache.activemq.transaction.Synchronization;

/**
 * Completes a copy of a {@link FanOut} so that its queue ends in the same state as after a
 * non-transacted send.
 */
final class QueueCopies {

  private QueueCopies() {}

  /**
   * A transacted send holds its message's memory until after the cursor has looked for room. A
   * message that counts against itself turns the cache off early, which changes the dispatch order.
   */
  static void afterCommit(Synchronization copy) throws Exception {
    Optional<Message> message = PrivateMembers.sentMessage(copy);
    message.ifPresent(Message::decrementReferenceCount);
    copy.afterCommit(); // releases the reference again, unless it fails
    message.ifPresent(Message::incrementReferenceCount);
  }

  /**
   * Also abandons the send, or the queue would count it as pending forever and never turn its
   * cursor cache back on. This replaces the queue's own step, so that a broker which corrects the
   * count there does not lower it twice.
   */
  static void afterRollback(Synchronization copy) throws Exception {
    Message message = PrivateMembers.sentMessage(copy).orElse(null);
    if (message != null && message.getRegionDestination() instanceof Queue queue) {
      if (message.isPersistent()) {
        queue.rollbackPendingCursorAdditions(message.getMessageId());
      }
      message.decrementReferenceCount();
      PrivateMembers.abandonSend(queue, message);
    } else {
      copy.afterRollback();
    }
  }
}
