package io.levee.conformance.differential;

import static io.levee.conformance.differential.ReferenceKahaDb.read;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.cursors.PendingList;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.broker.region.cursors.StoreQueueCursor;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.filter.MessageEvaluationContext;
import org.apache.activemq.openwire.OpenWireFormat;
import org.apache.activemq.selector.SelectorParser;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.store.ProxyMessageStore;
import org.apache.activemq.store.kahadb.KahaDBStore;
import org.apache.activemq.store.kahadb.MessageDatabase;
import org.apache.activemq.store.kahadb.disk.index.BTreeIndex;

/**
 * Corrects a fault of the reference broker, whose browser shows only what fits into the memory, and
 * changes the queue by paging in and by flagging messages. This lists an idle queue from KahaDB's
 * index and from the broker's memory instead.
 */
final class ReferenceBrowse {

  private ReferenceBrowse() {}

  static boolean appliesTo(Queue queue) {
    return innermost(queue.getMessageStore()) instanceof KahaDBStore.KahaDBMessageStore;
  }

  static List<ActiveMQMessage> of(Queue queue, String selector) throws Exception {
    PendingList pagedIn = (PendingList) read(Queue.class, "pagedInMessages", queue);
    List<Message> all = stored(queue);
    all.addAll(nonPersistent(queue, pagedIn));
    if (queue.isPrioritizedMessages()) {
      all.sort(Comparator.comparingInt(message -> -message.getPriority()));
    }
    OpenWireFormat wire = new OpenWireFormat();
    List<ActiveMQMessage> shown = new ArrayList<>();
    for (Message message : all) {
      QueueMessageReference live = (QueueMessageReference) pagedIn.get(message.getMessageId());
      // As a client gets it. A plain copy would lose the property originalExpiration.
      Message copy =
          (Message) wire.unmarshal(wire.marshal(live == null ? message : live.getMessage()));
      copy.setReadOnlyBody(true);
      MessageEvaluationContext evaluation = new MessageEvaluationContext();
      evaluation.setDestination(queue.getActiveMQDestination());
      evaluation.setMessageReference(copy);
      if ((live == null || !live.isAcked())
          && !copy.isExpired()
          && (selector.isEmpty() || SelectorParser.parse(selector).matches(evaluation))) {
        shown.add((ActiveMQMessage) copy);
      }
    }
    return shown;
  }

  private static List<Message> stored(Queue queue) throws Exception {
    List<Message> messages = new ArrayList<>();
    for (String id : storedIds(queue)) {
      messages.add(innermost(queue.getMessageStore()).getMessage(new MessageId(id)));
    }
    return messages;
  }

  /** KahaDB's own ways to list a queue move its cursor. */
  @SuppressWarnings("unchecked") // the index is read by reflection
  static List<String> storedIds(Queue queue) throws Exception {
    MessageStore store = innermost(queue.getMessageStore());
    Class<?> type = KahaDBStore.KahaDBMessageStore.class;
    Map<?, ?> unwritten = (Map<?, ?>) read(type, "asyncTaskMap", store);
    Await.until(() -> {
      synchronized (unwritten) {
        return unwritten.isEmpty();
      }
    });
    KahaDBStore database = (KahaDBStore) read(type, "this$0", store);
    Object destination =
        ((Map<?, ?>) read(MessageDatabase.class, "storedDestinations", database))
            .get("0:" + queue.getName());
    var index =
        (BTreeIndex<String, Long>) read(destination.getClass(), "messageIdIndex", destination);
    Map<Long, String> ids = new TreeMap<>();
    Object guard = read(MessageDatabase.class, "indexLock", database); // its type varies by version
    Lock lock = guard instanceof ReadWriteLock both ? both.writeLock() : (Lock) guard;
    lock.lock();
    try {
      index
          .iterator(database.getPageFile().tx())
          .forEachRemaining(entry -> ids.put(entry.getValue(), entry.getKey()));
    } finally {
      lock.unlock();
    }
    Object held = ((Map<?, ?>) read(type, "ackedAndPreparedMap", store)).get(queue.getName());
    return ids.values().stream()
        .filter(id -> !(held instanceof Set<?> recovered && recovered.contains(id)))
        .toList();
  }

  private static List<Message> nonPersistent(Queue queue, PendingList pagedIn) {
    List<MessageReference> all = new ArrayList<>(pagedIn.values());
    PendingMessageCursor cursor =
        queue.getMessages() instanceof StoreQueueCursor both
            ? both.getNonPersistent()
            : queue.getMessages();
    try {
      cursor.reset();
      while (cursor.hasNext()) {
        all.add(cursor.next());
        all.getLast().decrementReferenceCount();
      }
    } finally {
      cursor.release();
    }
    return all.stream()
        .filter(each -> !each.isPersistent())
        .map(MessageReference::getMessage)
        .sorted(Comparator.comparingLong(each -> each.getMessageId().getBrokerSequenceId()))
        .toList();
  }

  private static MessageStore innermost(MessageStore store) {
    return store instanceof ProxyMessageStore proxy ? innermost(proxy.getDelegate()) : store;
  }
}
