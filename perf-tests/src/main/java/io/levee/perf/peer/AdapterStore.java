package io.levee.perf.peer;

import io.levee.activemq.LeveePersistenceAdapter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.apache.activemq.util.ByteSequence;

/** A persistence adapter with its default settings, called as a broker's queue calls it. */
final class AdapterStore implements StorePeer {

  private static final ActiveMQQueue QUEUE = new ActiveMQQueue("orders");
  private static final ConnectionContext CONTEXT = new ConnectionContext();

  private final PersistenceAdapter adapter;
  private final MessageStore store;
  private final Payload payload;
  private final AtomicInteger sessions = new AtomicInteger();

  private AdapterStore(PersistenceAdapter adapter, Path directory, Payload payload)
      throws Exception {
    this.adapter = adapter;
    this.payload = payload;
    adapter.setDirectory(directory.toFile());
    adapter.start();
    store = adapter.createQueueMessageStore(QUEUE);
    store.start();
  }

  static StorePeer levee(Path directory, Payload payload) throws Exception {
    return new AdapterStore(new LeveePersistenceAdapter(), directory, payload);
  }

  static StorePeer kahaDb(Path directory, Payload payload) throws Exception {
    KahaDBPersistenceAdapter adapter = new KahaDBPersistenceAdapter();
    BrokerService neverStarted = new BrokerService();
    neverStarted.setUseJmx(false);
    adapter.setBrokerService(neverStarted);
    return new AdapterStore(adapter, directory, payload);
  }

  @Override
  public Producer producer(int number) {
    ProducerId id = new ProducerId(Payload.producerName(number));
    id.setSessionId(sessions.incrementAndGet());
    return new Producer() {
      private long sequence;

      @Override
      public int send() throws Exception {
        store.asyncAddQueueMessage(CONTEXT, message(id, ++sequence)).get();
        return 1;
      }
    };
  }

  /** Returns a message as a broker passes it to its store, with a sender that waits for a reply. */
  private Message message(ProducerId producer, long sequence) {
    ActiveMQBytesMessage message = new ActiveMQBytesMessage();
    message.setMessageId(new MessageId(producer, sequence));
    message.setProducerId(producer);
    message.setDestination(QUEUE);
    message.setPersistent(true);
    message.setResponseRequired(true);
    message.setPriority((byte) jakarta.jms.Message.DEFAULT_PRIORITY);
    message.setTimestamp(sequence);
    message.setContent(new ByteSequence(payload.body(sequence)));
    return message;
  }

  @Override
  public void close() throws IOException {
    try {
      store.stop();
      adapter.stop();
    } catch (IOException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IOException("cannot stop the persistence adapter", e);
    }
  }
}
