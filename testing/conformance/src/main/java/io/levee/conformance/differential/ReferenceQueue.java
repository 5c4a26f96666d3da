package io.levee.conformance.differential;

import static io.levee.conformance.differential.ReferenceKahaDb.read;

import io.levee.activemq.host.DeferredFactory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFactoryImpl;
import org.apache.activemq.broker.region.DestinationStatistics;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.cursors.PendingList;
import org.apache.activemq.broker.region.cursors.QueueDispatchPendingList;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;

/**
 * Corrects two faults of the reference broker. It appends the messages of a closed consumer to
 * those that others have returned; this keeps them all in the order of the queue. And after one
 * page it waits for an acknowledgement, although a consumer has room; this goes on.
 */
final class ReferenceQueue extends Queue {

  private ReferenceQueue(BrokerService broker, ActiveMQQueue name, DestinationStatistics all)
      throws Exception {
    super(
        broker,
        name,
        broker.getPersistenceAdapter().createQueueMessageStore(name),
        all,
        broker.getTaskRunnerFactory());
    dispatchPendingList =
        new QueueDispatchPendingList() {
          @Override
          public void addForRedelivery(List<MessageReference> returned, boolean noConsumers) {
            super.addForRedelivery(returned, false);
            try {
              if (!returned.isEmpty() && !brokerService.isStopping()) {
                sort(
                    (PendingList)
                        read(QueueDispatchPendingList.class, "redeliveredWaitingDispatch", this));
              }
            } catch (Exception e) {
              throw new IllegalStateException(e);
            }
          }
        };
  }

  static void install(BrokerService service) {
    service.setDestinationFactory(
        new DeferredFactory(() ->
            new DestinationFactoryImpl(
                service, service.getTaskRunnerFactory(), service.getPersistenceAdapter()) {
              @Override
              public Destination createDestination(
                  ConnectionContext context, ActiveMQDestination name, DestinationStatistics all)
                  throws Exception {
                if (!(name instanceof ActiveMQQueue stored)) {
                  return super.createDestination(context, name, all);
                }
                Queue queue = new ReferenceQueue(service, stored, all);
                configureQueue(queue, name);
                queue.initialize();
                return queue;
              }
            }));
  }

  @Override
  protected void pageInMessages(boolean force, int pageSize) throws Exception {
    int unpaged = messages.size();
    int waiting = dispatchPendingList.size();
    super.pageInMessages(force, pageSize);
    if ((messages.size() < unpaged || dispatchPendingList.size() < waiting)
        && (messages.size() > 0 || !dispatchPendingList.isEmpty())
        && getConsumers().stream().anyMatch(each -> !each.isFull())) {
      wakeup();
    }
  }

  /** Sorts as they were paged in, and the stored ones among themselves as the store has them. */
  private void sort(PendingList waiting) throws Exception {
    List<MessageReference> pagedIn =
        List.copyOf(((PendingList) read(Queue.class, "pagedInMessages", this)).values());
    List<String> ids = ReferenceBrowse.storedIds(this);
    List<MessageReference> all = new ArrayList<>(waiting.values());
    all.forEach(waiting::remove);
    all.sort(Comparator.comparingInt(pagedIn::indexOf));
    Iterator<MessageReference> stored =
        all.stream()
            .filter(MessageReference::isPersistent)
            .sorted(Comparator.comparingInt(each -> ids.indexOf(each.getMessageId().toString())))
            .iterator();
    all.forEach(each -> waiting.addMessageLast(each.isPersistent() ? stored.next() : each));
  }
}
