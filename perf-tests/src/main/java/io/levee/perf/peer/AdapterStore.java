package io.levee.perf.peer;

import io.levee.activemq.LeveePersistenceAdapter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;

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
    BrokerMessages messages = new BrokerMessages(QUEUE, payload, id);
    return () -> {
      store.asyncAddQueueMessage(CONTEXT, messages.next()).get();
      return 1;
    };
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
