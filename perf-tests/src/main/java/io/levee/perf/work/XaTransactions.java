package io.levee.perf.work;

import com.arjuna.ats.arjuna.common.CoordinatorEnvironmentBean;
import com.arjuna.ats.arjuna.common.CoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.CoreEnvironmentBeanException;
import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.objectstore.StoreManager;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import io.levee.perf.result.Setting;
import io.levee.testkit.StubResource;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * XA transactions under Narayana, with its log on disk. Each receives one message and sends one to
 * the same queue. A second resource without data forces two-phase commit at no cost.
 */
final class XaTransactions extends BrokerWork {

  private static final long WAIT_MILLIS = 60_000;

  private final List<Clients.Client> clients = new ArrayList<>();
  private TransactionManager manager;

  XaTransactions(String contestant, Path directory, Setting setting) {
    super(contestant, directory, setting);
  }

  @Override
  public void prepare() throws Exception {
    super.prepare();
    manager = narayana(directory().resolve("narayana"));
    for (int number = 0; number < setting().get("threads"); number++) {
      clients.add(client(queueName(number)));
    }
  }

  /** Returns the one manager of this process. Peers that share the process share one log. */
  private static TransactionManager narayana(Path log) throws CoreEnvironmentBeanException {
    for (String store : new String[] {null, "communicationStore", "stateStore"}) {
      BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, store)
          .setObjectStoreDir(log.toString());
    }
    BeanPopulator.getDefaultInstance(CoreEnvironmentBean.class).setNodeIdentifier("perf");
    // Only remote recovery needs it, and at exit it would recreate the deleted log directory.
    BeanPopulator.getDefaultInstance(CoordinatorEnvironmentBean.class)
        .setTransactionStatusManagerEnable(false);
    return com.arjuna.ats.jta.TransactionManager.transactionManager();
  }

  /** Each client has its own queue, so that none waits for another's message. */
  private Clients.Client client(String name) throws JMSException {
    XAConnection connection = keep(broker().xaClients().createXAConnection());
    connection.start();
    XASession session = connection.createXASession();
    Queue queue = session.createQueue(name);
    Sender sender = new Sender(session, List.of(queue), payload(), 1);
    MessageConsumer consumer = session.createConsumer(queue);
    return new Clients.Client() {
      private boolean hasSent;

      @Override
      public int work() throws Exception {
        manager.begin();
        Transaction transaction = manager.getTransaction();
        transaction.enlistResource(new StubResource());
        transaction.enlistResource(session.getXAResource());
        if (hasSent && consumer.receive(WAIT_MILLIS) == null) {
          throw new IllegalStateException(
              "timed out receiving the message of the last transaction");
        }
        sender.send();
        hasSent = true;
        manager.commit();
        return 1;
      }
    };
  }

  @Override
  public Done turn(double seconds) throws Exception {
    return Clients.run(clients, Plan.seconds(seconds), bodyBytes());
  }

  @Override
  public void close() throws IOException {
    StoreManager.shutdown(); // the next trial has another log directory
    super.close();
  }
}
