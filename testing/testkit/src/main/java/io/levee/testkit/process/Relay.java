package io.levee.testkit.process;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Forwards a TCP port on loopback, and loses traffic or connections on request. */
public final class Relay implements AutoCloseable {

  private static final System.Logger log = System.getLogger(Relay.class.getName());

  private static final class Link {
    final Socket client;
    final Socket server = new Socket();
    volatile boolean losesReplies;
    volatile boolean hangs;

    Link(Socket client) {
      this.client = client;
    }
  }

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  private final ServerSocket listener;
  private final Set<Link> links = ConcurrentHashMap.newKeySet();
  private volatile BooleanSupplier losing = () -> false;
  private volatile Duration latency = Duration.ZERO;
  private InetSocketAddress target; // null while suspended
  private boolean holdsRequests;

  /** Listens on a free port. Connections wait for {@link #forwardTo}. */
  public Relay() throws IOException {
    this(0, null);
  }

  /** Listens on a free port, and forwards to {@code targetPort} of 127.0.0.1. */
  public Relay(int targetPort) throws IOException {
    this(0, new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort));
  }

  /** Listens on {@code port} of 127.0.0.1. */
  public Relay(int port, InetSocketAddress target) throws IOException {
    this.listener = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    this.target = target;
    inBackground(this::accept);
  }

  public int port() {
    return listener.getLocalPort();
  }

  /** Forwards waiting and new connections to {@code targetPort} of 127.0.0.1. */
  public synchronized void forwardTo(int targetPort) {
    target = new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort);
    notifyAll();
  }

  /** Makes new connections wait for {@link #forwardTo}. The open ones go on. */
  public synchronized void suspend() {
    target = null;
  }

  /** Holds back what the clients send, or releases it. */
  public synchronized void holdRequests(boolean hold) {
    holdsRequests = hold;
    notifyAll();
  }

  /** Holds back each reply, as a distant target would. */
  public void delayReplies(Duration latency) {
    this.latency = latency;
  }

  /** Discards what the target sends on any connection, while {@code condition} holds. */
  public void loseRepliesWhile(BooleanSupplier condition) {
    losing = condition;
  }

  /** Discards what the target sends on the open connections. New ones work. */
  public void loseRepliesOnOpenConnections() {
    links.forEach(link -> link.losesReplies = true);
  }

  /** The open connections pass nothing more, not even a close, as behind a firewall. */
  public void hang() {
    links.forEach(link -> link.hangs = true);
  }

  /** Breaks the open connections. New ones lose nothing. */
  public void recover() throws IOException {
    for (Link link : links) {
      disconnect(link);
    }
    losing = () -> false;
  }

  private void accept() throws IOException, InterruptedException {
    while (true) {
      Link link = new Link(listener.accept());
      InetSocketAddress address = admit(link);
      if (address == null) {
        disconnect(link);
        return;
      }
      try {
        link.server.connect(address);
      } catch (IOException e) {
        log.log(Level.DEBUG, "No connection to " + address, e);
        disconnect(link);
        continue;
      }
      BooleanSupplier replyIsLost = () -> link.losesReplies || losing.getAsBoolean();
      inBackground(() -> copy(link, link.client, link.server, () -> false));
      inBackground(() -> copy(link, link.server, link.client, replyIsLost));
    }
  }

  /** Waits for a target and returns it, or null if the relay was closed first. */
  private synchronized InetSocketAddress admit(Link link) throws InterruptedException {
    while (target == null && !listener.isClosed()) {
      wait();
    }
    links.add(link);
    return target;
  }

  private synchronized void awaitRelease(Link link) throws InterruptedException {
    while (holdsRequests && links.contains(link)) {
      wait();
    }
  }

  private void copy(Link link, Socket from, Socket to, BooleanSupplier lost)
      throws IOException, InterruptedException {
    try {
      to.setTcpNoDelay(true);
      InputStream in = from.getInputStream();
      byte[] buffer = new byte[8192];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        if (from.equals(link.server)) {
          LockSupport.parkNanos(latency.toNanos());
        } else {
          awaitRelease(link);
        }
        if (!link.hangs && !lost.getAsBoolean()) {
          to.getOutputStream().write(buffer, 0, count);
        }
      }
    } finally {
      if (!link.hangs) {
        disconnect(link);
      }
    }
  }

  private synchronized void disconnect(Link link) throws IOException {
    links.remove(link);
    link.client.close();
    link.server.close();
    notifyAll();
  }

  private static void inBackground(Task task) {
    Runnable logged =
        () -> {
          try {
            task.run();
          } catch (IOException | InterruptedException e) {
            log.log(Level.DEBUG, "A socket of the relay was closed", e);
          }
        };
    Thread.ofPlatform().daemon().name("relay").start(logged);
  }

  @Override
  public synchronized void close() throws IOException {
    listener.close();
    notifyAll();
    recover();
  }
}
