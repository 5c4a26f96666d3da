package io.levee.compatibility.upgrade;

import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.ExceptionResponse;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerInfo;
import org.apache.activemq.command.SessionInfo;
import org.apache.activemq.command.TransactionInfo;
import org.apache.activemq.transport.DefaultTransportListener;
import org.apache.activemq.transport.ResponseCorrelator;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.TransportFactory;
import org.apache.activemq.util.IntSequenceGenerator;

/**
 * The OpenWire commands of a {@code failover:} client's XA branch, which the client replays if the
 * reply to its commit is lost. One command number is left out, as for an acknowledgement.
 */
final class ReplayedBranch {

  private static final String NAME = "replayed";
  private static final ConnectionId CONNECTION = new ConnectionId(NAME);

  private ReplayedBranch() {}

  /** Runs the branch up to its commit, and returns the steps that the broker refused. */
  static List<String> run(TestBroker broker, boolean replay) throws Exception {
    ConnectionInfo connection = new ConnectionInfo(CONNECTION);
    connection.setClientId(NAME);
    connection.setFaultTolerant(true);
    connection.setFailoverReconnect(replay);
    SessionInfo session = new SessionInfo(connection, 1);
    ProducerInfo producer = new ProducerInfo(session, 1);
    ActiveMQTextMessage message = new ActiveMQTextMessage();
    message.setProducerId(producer.getProducerId());
    message.setMessageId(new MessageId(producer, 1));
    message.setDestination(new ActiveMQQueue(NAME));
    message.setTransactionId(DeferredWork.xid(NAME));
    message.setPersistent(true);

    IntSequenceGenerator numbers = new IntSequenceGenerator();
    Transport transport =
        new ResponseCorrelator(
            TransportFactory.compositeConnect(URI.create(broker.url())), numbers);
    transport.setTransportListener(new DefaultTransportListener());
    transport.start();
    try {
      List<String> refused = new ArrayList<>();
      request(transport, "connect", connection, refused);
      request(transport, "session", session, refused);
      request(transport, "producer", producer, refused);
      request(transport, "begin", step(TransactionInfo.BEGIN), refused);
      request(transport, "send", message, refused);
      numbers.getNextSequenceId();
      request(transport, "end", step(TransactionInfo.END), refused);
      request(transport, "prepare", step(TransactionInfo.PREPARE), refused);
      request(transport, "commit", step(TransactionInfo.COMMIT_TWO_PHASE), refused);
      return refused;
    } finally {
      transport.stop();
    }
  }

  private static Command step(byte type) {
    return new TransactionInfo(CONNECTION, DeferredWork.xid(NAME), type);
  }

  private static void request(
      Transport transport, String name, Command command, List<String> refused) throws IOException {
    if (transport.request(command, (int) TestCluster.TIMEOUT.toMillis())
        instanceof ExceptionResponse) {
      refused.add(name);
    }
  }
}
