package io.levee.conformance.differential;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TCP proxy on loopback between one client and the broker. It keeps its port while the broker
 * restarts, and admits the client only on request, so that clients reconnect in a defined order.
 */
final class Relay implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Relay.class);

  private final ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
  private final List<Socket> clients = new ArrayList<>();
  private int brokerPort; // 0 while the client is cut off
  private volatile boolean dropReplies;
  private volatile boolean dropped;
  private boolean held;

  Relay() throws IOException {
    Await.daemon(this::acceptAll);
  }

  int port() {
    return server.getLocalPort();
  }

  /** Makes new connections wait, because the broker is about to give up its port. */
  synchronized void suspend() {
    brokerPort = 0;
  }

  /** Connects the client to the broker until the next cut. */
  synchronized void admit(int port) {
    dropReplies(false);
    brokerPort = port;
    notifyAll();
  }

  private void acceptAll() {
    while (!server.isClosed()) {
      try {
        forward(server.accept());
      } catch (IOException | InterruptedException e) {
        LOG.debug("No connection was forwarded", e);
      }
    }
  }

  private synchronized void forward(Socket accepted) throws IOException, InterruptedException {
    while (brokerPort == 0) {
      if (server.isClosed()) {
        accepted.close();
        return;
      }
      wait();
    }
    clients.add(accepted);
    Socket broker = new Socket(InetAddress.getLoopbackAddress(), brokerPort);
    accepted.setTcpNoDelay(true);
    broker.setTcpNoDelay(true);

    Await.daemon(() -> copy(accepted, broker, false));
    Await.daemon(() -> copy(broker, accepted, true));
  }

  void dropReplies(boolean drop) {
    dropped = false;
    dropReplies = drop;
  }

  boolean hasDropped() {
    return dropped;
  }

  synchronized void holdRequests(boolean hold) {
    held = hold;
    notifyAll();
  }

  synchronized void cut() throws IOException {
    brokerPort = 0;
    for (Socket client : clients) {
      client.close();
    }
    clients.clear();
    notifyAll();
  }

  /** Returns false if the connection was cut first. */
  private synchronized boolean awaitRelease(Socket from) throws InterruptedException {
    while (held && !from.isClosed()) {
      wait();
    }
    return !from.isClosed();
  }

  private void copy(Socket from, Socket to, boolean replies) {
    byte[] buffer = new byte[32 << 10];
    try (from;
        to) {
      InputStream in = from.getInputStream();
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        if (replies && dropReplies) {
          dropped = true;
        } else if (replies || awaitRelease(from)) {
          to.getOutputStream().write(buffer, 0, length);
        }
      }
    } catch (IOException | InterruptedException e) {
      LOG.debug("The connection ended", e);
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    cut();
  }
}
