package io.levee.activemq;

import static io.levee.Branches.inBranch;
import static io.levee.Branches.xid;
import static io.levee.BrokerSetups.adapterView;
import static io.levee.Jms.nextText;
import static io.levee.Jms.started;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.levee.Jms;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.file.Path;
import java.util.List;
import javax.management.openmbean.CompositeData;
import javax.management.openmbean.TabularData;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQQueue;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the tests of distributed transactions over TCP start from: a broker, one connection of a
 * transaction manager, and the words that the tests are written in.
 */
@Tag("slow")
public abstract class XaBrokerCase {

  public static final String QUEUE = "orders";

  @TempDir public Path directory;
  public TestBroker server;
  public BrokerService broker;
  public LeveePersistenceAdapter adapter;
  public boolean storeAndDispatch = true;
  public boolean allowJmxAdmin = true;
  public XAConnection connection;
  public XASession session;
  public XAResource resource;

  @BeforeEach
  void start() throws Exception {
    server =
        TestBroker.levee(directory)
            .with(starting -> {
              starting.setBrokerName("xa");
              starting.setUseJmx(true);
              // On a full disk no sender is to wait.
              starting.getSystemUsage().getStoreUsage().setLimit(0);
              configure(starting);
            });
    start("0");
  }

  void start(String diskReserve) throws Exception {
    adapter = new LeveePersistenceAdapter();
    adapter.setDiskReserve(diskReserve);
    adapter.setConcurrentStoreAndDispatchQueues(storeAndDispatch);
    if (allowJmxAdmin) {
      adapter.setAllowJmxAdmin(true);
    }
    broker = TestBroker.bareService();
    server.start(broker, adapter);
    connect();
  }

  /** Called before each start of the broker. */
  protected void configure(BrokerService starting) {}

  public void connect() throws Exception {
    connection = new ActiveMQXAConnectionFactory(uri()).createXAConnection();
    connection.start();
    session = connection.createXASession();
    resource = session.getXAResource();
  }

  public String uri() throws Exception {
    return server.url();
  }

  @AfterEach
  void stop() throws Exception {
    connection.close();
    server.stop();
  }

  public void restart(String diskReserve) throws Exception {
    stop();
    start(diskReserve);
  }

  public static String branch(int number) {
    return "7:%02x:01".formatted(number);
  }

  public void send(Session sender, String text) throws JMSException {
    Jms.send(sender, sender.createQueue(QUEUE), text);
  }

  public void sendIn(Xid xid, String text) throws Exception {
    inBranch(resource, xid, () -> send(session, text));
  }

  public void prepareSend(int number, String text) throws Exception {
    sendIn(xid(number), text);
    assertThat(resource.prepare(xid(number))).isEqualTo(XAResource.XA_OK);
  }

  /** Takes everything from the queue that can be taken. */
  public List<String> drain() throws Exception {
    try (Connection direct = started(uri())) {
      return QueueDrain.texts(broker, direct.createSession(), new ActiveMQQueue(QUEUE));
    }
  }

  public Object manage(String operation, Object[] arguments, String... types) throws Exception {
    return broker
        .getManagementContext()
        .getMBeanServer()
        .invoke(adapterView(broker), operation, arguments, types);
  }

  public Object manage(String operation, int number) throws Exception {
    return manage(operation, new Object[] {branch(number)}, String.class.getName());
  }

  /** Branch and state of each that is listed. */
  public List<String> listed() throws Exception {
    TabularData table =
        (TabularData)
            manage(
                "listBranches", new Object[] {0L, 100}, long.class.getName(), int.class.getName());
    return table.values().stream()
        .map(CompositeData.class::cast)
        .map(row -> row.get("branch") + " " + row.get("state"))
        .toList();
  }

  public static int codeOf(ThrowingCallable call) {
    return catchThrowableOfType(XAException.class, call).errorCode;
  }

  public List<Xid> recovered() throws Exception {
    return List.of(resource.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN));
  }

  public void put(String... texts) throws Exception {
    try (Connection direct = new ActiveMQConnectionFactory(uri()).createConnection();
        Session plain = direct.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
      for (String text : texts) {
        send(plain, text);
      }
    }
  }

  /** Prepares a branch that takes the next message of the queue. */
  public void prepareTake(int number, String text) throws Exception {
    resource.start(xid(number), XAResource.TMNOFLAGS);
    try (MessageConsumer consumer = session.createConsumer(session.createQueue(QUEUE))) {
      assertThat(nextText(consumer)).isEqualTo(text);
      resource.end(xid(number), XAResource.TMSUCCESS);
      assertThat(resource.prepare(xid(number))).isEqualTo(XAResource.XA_OK);
    }
  }
}
