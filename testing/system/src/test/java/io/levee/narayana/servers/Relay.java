package io.levee.narayana.servers;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Forwards TCP on loopback, and can forget its connections as a firewall does. */
final class Relay implements AutoCloseable {

  private static final System.Logger log = System.getLogger(Relay.class.getName());

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final AtomicInteger generation = new AtomicInteger();
  private final int target;

  private interface Task {
    void run() throws IOException;
  }

  Relay(int target) throws IOException {
    this.target = target;
    start(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  /** The open connections pass nothing more, not even a close. New ones work. */
  void hang() {
    generation.incrementAndGet();
  }

  private void accept() throws IOException {
    while (!listener.isClosed()) {
      Socket client = listener.accept();
      Socket server = new Socket(listener.getInetAddress(), target);
      sockets.addAll(List.of(client, server));
      int born = generation.get();
      start(() -> forward(client, server, born));
      start(() -> forward(server, client, born));
    }
  }

  private void forward(Socket from, Socket to, int born) throws IOException {
    to.setTcpNoDelay(true);
    byte[] buffer = new byte[8192];
    try {
      for (int count = from.getInputStream().read(buffer);
          count >= 0;
          count = from.getInputStream().read(buffer)) {
        if (born == generation.get()) {
          to.getOutputStream().write(buffer, 0, count);
        }
      }
    } finally {
      if (born == generation.get()) {
        to.close();
      }
    }
  }

  private static void start(Task task) {
    Thread thread =
        new Thread(
            () -> {
              try {
                task.run();
              } catch (IOException e) {
                log.log(Level.DEBUG, "A socket of the relay was closed", e);
              }
            });
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
