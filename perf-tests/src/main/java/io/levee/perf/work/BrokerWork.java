package io.levee.perf.work;

import io.levee.perf.peer.BrokerPeer;
import io.levee.perf.peer.BrokerPeers;
import io.levee.perf.peer.Payload;
import io.levee.perf.peer.Transport;
import io.levee.perf.result.Setting;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * What all work over a broker shares: the broker, its clients' connections, and messages. They come
 * over TCP, as those of users do; with the setting {@code vm} of 1 without a network.
 */
abstract class BrokerWork implements Work {

  private static final int FILLED_TOGETHER = 500;

  private final String contestant;
  private final Path directory;
  private final Setting setting;
  private final Payload payload;
  private final List<Connection> connections = new ArrayList<>();
  private BrokerPeer broker;

  BrokerWork(String contestant, Path directory, Setting setting) {
    this.contestant = contestant;
    this.directory = directory;
    this.setting = setting;
    this.payload = new Payload(setting.get("bytes", 1024));
  }

  @Override
  public void prepare() throws Exception {
    Transport transport = setting.get("vm", 0) == 1 ? Transport.VM : Transport.TCP;
    broker = BrokerPeers.open(contestant, directory, transport);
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

  /** A session of a new client, which stays connected until the end. */
  final Session session(int acknowledgeMode) throws JMSException {
    Connection connection = broker.clients().createConnection();
    keep(connection).start();
    return connection.createSession(acknowledgeMode == Session.SESSION_TRANSACTED, acknowledgeMode);
  }

  final <C extends Connection> C keep(C connection) {
    connections.add(connection);
    return connection;
  }

  /** Sends so many messages to a queue, and a few more when that is no round number. */
  final void fill(String queue, long messages) throws Exception {
    try (Connection connection = broker.clients().createConnection()) {
      Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
      Queue destination = session.createQueue(queue);
      int together = (int) Math.min(messages, FILLED_TOGETHER);
      Sender sender = new Sender(session, List.of(destination), payload, together);
      for (long sent = 0; sent < messages; sent += together) {
        sender.work();
      }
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
