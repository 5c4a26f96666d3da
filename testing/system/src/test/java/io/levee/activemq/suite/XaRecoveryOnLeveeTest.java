package io.levee.activemq.suite;

import io.levee.activemq.LeveePersistenceAdapter;
import junit.framework.Test;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.StubConnection;
import org.apache.activemq.broker.XARecoveryBrokerTest;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.RemoveSubscriptionInfo;
import org.apache.activemq.command.Response;

/** ActiveMQ's {@code XARecoveryBrokerTest} with its messages in Levee. */
public class XaRecoveryOnLeveeTest extends XARecoveryBrokerTest {

  @Override
  protected void configureBroker(BrokerService broker) throws Exception {
    super.configureBroker(broker);
    LeveePersistenceAdapter levee = new LeveePersistenceAdapter();
    levee.setAllowJmxAdmin(true); // testPreparedJmxView completes branches through JMX
    broker.setPersistenceAdapter(levee);
  }

  /** The test's unsubscribe names no connection, unlike a client's. A 6.3.3 broker refuses that. */
  @Override
  protected StubConnection createConnection() throws Exception {
    return new StubConnection(broker) {
      private ConnectionId connection;

      @Override
      public void send(Command command) throws Exception {
        super.send(completed(command));
      }

      @Override
      public Response request(Command command) throws Exception {
        return super.request(completed(command));
      }

      private Command completed(Command command) {
        if (command instanceof ConnectionInfo info) {
          connection = info.getConnectionId();
        } else if (command instanceof RemoveSubscriptionInfo removal
            && removal.getConnectionId() == null) {
          removal.setConnectionId(connection);
        }
        return command;
      }
    };
  }

  public static Test suite() {
    return suite(XaRecoveryOnLeveeTest.class);
  }
}
