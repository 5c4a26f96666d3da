package io.levee.activemq.fanout;

import io.levee.activemq.destination.PendingSends;
import java.lang.reflect.Field;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.Message;
import org.apache.activemq.store.IndexListener.MessageContext;
import org.apache.activemq.transaction.Synchronization;

/**
 * A queue counts a send that was rolled back as pending for ever, and then never turns its cursor
 * cache back on. Only a private field of the send's synchronization leads to the queue.
 */
final class RolledBackCopies {

  private RolledBackCopies() {}

  static void endSend(Synchronization copy) throws ReflectiveOperationException {
    if (copy.getClass().getDeclaringClass() == Queue.class) {
      Field field = copy.getClass().getDeclaredField("messageContext");
      field.setAccessible(true);
      Message message = ((MessageContext) field.get(copy)).message;
      if (message.getRegionDestination() instanceof Queue queue) {
        PendingSends.abandon(queue, message);
      }
    }
  }
}
