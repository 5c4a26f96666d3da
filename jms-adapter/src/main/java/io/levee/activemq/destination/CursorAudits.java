package io.levee.activemq.destination;

import java.io.IOException;
import org.apache.activemq.ActiveMQMessageAudit;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.DurableTopicSubscription;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.cursors.StoreDurableSubscriberCursor;
import org.apache.activemq.command.Message;

/**
 * Gives a duplicate audit to the cursors of subscriptions that have been offline since the broker's
 * start. Such a cursor caches new messages, but ActiveMQ creates its audit only when the subscriber
 * connects. Its first page from the store would deliver the cached messages again. Thread-safe.
 */
final class CursorAudits {

  private Topic prepared;

  /** Call before {@code message} is stored. Only a topic's first send has work to do. */
  synchronized void beforeSend(ConnectionContext context, Message message) throws IOException {
    if (message.getRegionDestination() instanceof Topic topic && !topic.equals(prepared)) {
      for (DurableTopicSubscription subscription : topic.getDurableTopicSubs().values()) {
        if (subscription.isKeepDurableSubsActive()
            && subscription.getPending() instanceof StoreDurableSubscriberCursor cursor) {
          try {
            addAudit(context, topic, subscription, cursor);
          } catch (Exception e) {
            throw new IOException("Cannot prepare the cursor of " + subscription, e);
          }
        }
      }
      prepared = topic;
    }
  }

  private static void addAudit(
      ConnectionContext context,
      Topic topic,
      DurableTopicSubscription subscription,
      StoreDurableSubscriberCursor cursor)
      throws Exception {
    synchronized (cursor) {
      // A cursor with a backlog does not cache.
      if (cursor.isStarted() || !cursor.isEnableAudit() || !cursor.isEmpty(topic)) {
        return;
      }
      if (cursor.getMessageAudit() == null) {
        cursor.setMessageAudit(
            new ActiveMQMessageAudit(
                subscription.getMaxAuditDepth(), subscription.getMaxProducersToAudit()));
      }
      // The cursor passes its audit on only to a topic that is added.
      cursor.remove(context, topic);
      cursor.add(context, topic);
    }
  }
}
