package io.levee.conformance.differential;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.store.MessageRecoveryListener;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.store.ProxyMessageStore;
import org.apache.activemq.store.ProxyTopicMessageStore;
import org.apache.activemq.store.TopicMessageStore;
import org.apache.activemq.store.kahadb.JournalCommand;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBStore;
import org.apache.activemq.store.kahadb.MessageDatabase;
import org.apache.activemq.store.kahadb.data.KahaAddMessageCommand;
import org.apache.activemq.store.kahadb.data.KahaCommitCommand;
import org.apache.activemq.store.kahadb.data.KahaRemoveMessageCommand;
import org.apache.activemq.store.kahadb.data.KahaRollbackCommand;
import org.apache.activemq.store.kahadb.data.KahaTraceCommand;
import org.apache.activemq.store.kahadb.disk.journal.Location;

/**
 * KahaDB with the faults corrected that {@code testing/conformance/kahadb-differences.md} lists, so
 * that scenarios which hit them can still be compared to the end.
 */
class ReferenceKahaDb extends KahaDBPersistenceAdapter {

  /** Static, because each start of a broker has a new store. */
  private static final AtomicLong STARTS = new AtomicLong();

  /**
   * With a branch in doubt, KahaDB replays its journal from that branch on, even after a clean
   * stop. Applying old commands to the current index again loses messages of durable subscriptions.
   */
  private static final class ReplaysOnlyBranches extends KahaDBStore {
    private volatile boolean loaded;

    /** The commit has subtracted these from the queue's count, which already excluded them. */
    @Override
    @SuppressWarnings("NonApiType") // the overridden signature
    public void forgetRecoveredAcks(ArrayList<MessageAck> acks, boolean rollback)
        throws IOException {
      super.forgetRecoveredAcks(acks, rollback);
      if (acks != null && !rollback) {
        for (MessageAck ack : acks) {
          if (ack.getDestination() instanceof ActiveMQQueue queue) {
            createQueueMessageStore(queue)
                .getMessageStoreStatistics()
                .getMessageCount()
                .increment();
          }
        }
      }
    }

    @Override
    public void load() throws IOException {
      super.load();
      loaded = true;
    }

    @Override
    public JournalCommand<?> load(Location location) throws IOException {
      JournalCommand<?> command = super.load(location);
      if (loaded) {
        return command;
      }
      if (command instanceof KahaCommitCommand commit) {
        return new KahaRollbackCommand().setTransactionInfo(commit.getTransactionInfo());
      }
      boolean applied =
          switch (command.type()) {
            case KAHA_ADD_MESSAGE_COMMAND ->
                !((KahaAddMessageCommand) command).hasTransactionInfo();
            case KAHA_REMOVE_MESSAGE_COMMAND ->
                !((KahaRemoveMessageCommand) command).hasTransactionInfo();
            case KAHA_SUBSCRIPTION_COMMAND,
                KAHA_REMOVE_DESTINATION_COMMAND,
                KAHA_UPDATE_MESSAGE_COMMAND ->
                true;
            default -> false;
          };
      return applied ? new KahaTraceCommand().setMessage("already in the index") : command;
    }
  }

  private static final class Counter implements MessageRecoveryListener {
    private int messages;

    @Override
    public boolean recoverMessage(Message message) {
      return recoverMessageReference(message.getMessageId());
    }

    @Override
    public boolean recoverMessageReference(MessageId id) {
      messages++;
      return true;
    }

    @Override
    public boolean hasSpace() {
      return true;
    }

    @Override
    public boolean isDuplicate(MessageId id) {
      return false;
    }
  }

  ReferenceKahaDb() throws ReflectiveOperationException {
    Field store = KahaDBPersistenceAdapter.class.getDeclaredField("letter");
    store.setAccessible(true);
    store.set(this, new ReplaysOnlyBranches());
  }

  /** A queue that loads before the branches are recovered would deliver the messages they hold. */
  @Override
  public void doStart() throws Exception {
    super.doStart();
    createTransactionStore().recover((xid, sends, acks) -> {});
  }

  /**
   * KahaDB counts from zero at each start. The broker compares these numbers to tell delivered
   * messages from prefetched ones, and then marks the wrong ones as redelivered.
   */
  @Override
  public long getLastMessageBrokerSequenceId() {
    return STARTS.getAndIncrement() << 32;
  }

  @Override
  public MessageStore createQueueMessageStore(ActiveMQQueue queue) throws IOException {
    return new ProxyMessageStore(super.createQueueMessageStore(queue)) {
      // KahaDB subtracts the messages that a branch holds from its stored count at every start.
      @Override
      public void start() throws Exception {
        super.start();
        Counter counter = new Counter();
        recover(counter);
        getMessageStoreStatistics().getMessageCount().setCount(counter.messages);
      }
    };
  }

  @Override
  public TopicMessageStore createTopicMessageStore(ActiveMQTopic topic) throws IOException {
    return new ProxyTopicMessageStore(super.createTopicMessageStore(topic)) {
      // KahaDB includes messages held by a recovered branch, and the cursor then reads ahead.
      @Override
      public int getMessageCount(String client, String name) throws IOException {
        Object store = ((ProxyTopicMessageStore) getDelegate()).getDelegate();
        try {
          var held =
              (Map<?, ?>) read(store.getClass().getSuperclass(), "ackedAndPreparedMap", store);
          return super.getMessageCount(client, name)
              - (held.get(client + ":" + name) instanceof Set<?> ids ? ids.size() : 0);
        } catch (ReflectiveOperationException e) {
          throw new IOException(e);
        }
      }

      @Override
      public void recoverNextMessages(
          String client, String name, int max, MessageRecoveryListener listener) throws Exception {
        if (getMessageCount(client, name) > 0) {
          supplyCursor(topic, client + ":" + name);
          super.recoverNextMessages(client, name, max, listener);
        }
      }
    };
  }

  /**
   * Without a cursor, a subscription resumes after its most recent acknowledgement, which repeats
   * or skips messages if they were acknowledged out of order. With one, KahaDB consults the exact
   * set of pending messages.
   */
  @SuppressWarnings("unchecked") // the map's value type is not accessible
  private void supplyCursor(ActiveMQTopic topic, String subscription)
      throws ReflectiveOperationException {
    Map<?, ?> destinations =
        (Map<?, ?>) read(MessageDatabase.class, "storedDestinations", getStore());
    Object stored = destinations.get("1:" + topic.getPhysicalName());
    var cursors = (Map<String, Object>) read(stored.getClass(), "subscriptionCursors", stored);
    Constructor<?> cursor =
        Class.forName(MessageDatabase.class.getName() + "$MessageOrderCursor")
            .getDeclaredConstructor();
    cursor.setAccessible(true);
    cursors.putIfAbsent(subscription, cursor.newInstance());
  }

  static Object read(Class<?> type, String name, Object owner) throws ReflectiveOperationException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}
