package io.levee.perf.work;

import io.levee.perf.peer.BrokerMode;
import io.levee.perf.peer.BrokerPeer;
import io.levee.perf.peer.BrokerPeers;
import io.levee.perf.peer.Payload;
import io.levee.perf.peer.QueuePolicy;
import io.levee.perf.result.Setting;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.ActiveMQConnection;

/**
 * The base of all work on a broker: the broker, client connections and messages. Clients use TCP.
 *
 * <p>With the setting {@code syncSends} of 1, the messages of a backlog are sent synchronously, as
 * persistent messages outside a transaction are. ActiveMQ stores that flag with the message, and
 * asks the store for a sync when it later moves or dead-letters such a message.
 */
abstract class BrokerWork implements Work {

  private static final int FILLED_TOGETHER = 500;

  private final String contestant;
  private final Path directory;
  private final Setting setting;
  private final Payload payload;
  private final List<Connection> connections = new ArrayList<>();
  private BrokerPeer broker;
  private Optional<String> remoteAddress = Optional.empty();
  private String queuePrefix = "orders";

  BrokerWork(String contestant, Path directory, Setting setting) {
    this.contestant = contestant;
    this.directory = directory;
    this.setting = setting;
    this.payload = new Payload(setting.get("bytes", 1024));
  }

  /**
   * Makes {@link #prepare} connect to a running broker instead of starting one.
   *
   * @param prefix for {@link #queueName}, because earlier work may have left messages there
   */
  final void useBrokerAt(String address, String prefix) {
    remoteAddress = Optional.of(address);
    queuePrefix = prefix;
  }

  final String queueName(int number) {
    return queuePrefix + "." + number;
  }

  @Override
  public void prepare() throws Exception {
    broker =
        remoteAddress.isPresent()
            ? BrokerPeers.connect(contestant, remoteAddress.get())
            : BrokerPeers.open(contestant, directory, mode(), QueuePolicy.of(setting));
  }

  BrokerMode mode() {
    return BrokerMode.DEFAULT;
  }

  final BrokerPeer broker() {
    return broker;
  }

  final Setting setting() {
    return setting;
  }

  final Path directory() {
    return directory;
  }

  final Payload payload() {
    return payload;
  }

  final int bodyBytes() {
    return setting.get("bytes", 1024);
  }

  /** Returns a session on a new connection, which stays open until the work is closed. */
  final Session session(int acknowledgeMode) throws JMSException {
    Connection connection = broker.clients().createConnection();
    keep(connection).start();
    return connection.createSession(acknowledgeMode == Session.SESSION_TRANSACTED, acknowledgeMode);
  }

  final <C extends Connection> C keep(C connection) {
    connections.add(connection);
    return connection;
  }

  /** A connection for sending a backlog; the caller closes it. */
  final Connection backlogConnection() throws JMSException {
    Connection connection = broker.clients().createConnection();
    if (connection instanceof ActiveMQConnection activeMq) {
      activeMq.setAlwaysSyncSend(setting.get("syncSends", 0) == 1);
    }
    return connection;
  }

  /** Sends at least {@code messages} to a queue, in whole transactions, and returns how many. */
  final long fill(String queue, long messages) throws Exception {
    try (Connection connection = backlogConnection()) {
      Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
      Queue destination = session.createQueue(queue);
      int together = (int) Math.min(messages, FILLED_TOGETHER);
      Sender sender = new Sender(session, List.of(destination), payload, together);
      long sent = 0;
      while (sent < messages) {
        sent += sender.work();
      }
      return sent;
    }
  }

  @Override
  public void close() throws IOException {
    try {
      for (Connection each : connections) {
        each.close();
      }
    } catch (JMSException e) {
      throw new IOException("cannot close a connection", e);
    } finally {
      if (broker != null) {
        broker.close();
      }
    }
  }
}
