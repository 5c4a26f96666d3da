package io.levee.ratis.node;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Forwards a port of 127.0.0.1 to the same port of {@link #TARGET}, and can lose the replies. */
final class LossyRelay implements AutoCloseable {

  static final String TARGET = "127.0.0.2";

  private static final Logger log = LoggerFactory.getLogger(LossyRelay.class);

  private final ServerSocket listener;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
  private final Set<Socket> muted = ConcurrentHashMap.newKeySet();
  private volatile BooleanSupplier losing = () -> false;

  LossyRelay(int port) throws IOException {
    listener = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    threads.execute(this::accept);
  }

  void loseRepliesWhile(BooleanSupplier condition) {
    losing = condition;
  }

  void loseRepliesOnOpenConnections() {
    muted.addAll(sockets);
  }

  /** Breaks the connections. New ones lose nothing. */
  void recover() throws IOException {
    disconnect();
    losing = () -> false;
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        connect(listener.accept());
      } catch (IOException e) {
        log.debug("No connection.", e);
      }
    }
  }

  private void connect(Socket client) throws IOException {
    try {
      Socket server = new Socket(TARGET, listener.getLocalPort());
      sockets.add(client);
      sockets.add(server);
      threads.execute(() -> copy(client, server, () -> true));
      threads.execute(
          () -> copy(server, client, () -> !muted.contains(server) && !losing.getAsBoolean()));
    } catch (IOException e) {
      try (client) {
        throw e;
      }
    }
  }

  private static void copy(Socket from, Socket to, BooleanSupplier forward) {
    try (from;
        to) {
      InputStream in = from.getInputStream();
      byte[] buffer = new byte[8192];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        if (forward.getAsBoolean()) {
          to.getOutputStream().write(buffer, 0, count);
        }
      }
    } catch (IOException e) {
      log.debug("The connection has ended.", e);
    }
  }

  private void disconnect() throws IOException {
    for (Socket socket = sockets.poll(); socket != null; socket = sockets.poll()) {
      socket.close();
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    disconnect();
    threads.shutdown();
  }
}
