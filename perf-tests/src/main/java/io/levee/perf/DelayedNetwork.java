package io.levee.perf;

import io.levee.store.cluster.Peer;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the traffic between nodes on loopback, without root or netem. It listens on each peer's
 * address, and relays to the same port of {@link #NODE_HOST}. It keeps reading while earlier bytes
 * wait, so the delay does not limit throughput; gRPC's flow control bounds what waits.
 */
final class DelayedNetwork implements AutoCloseable {

  /** The address that the nodes must bind. */
  static final String NODE_HOST = "127.0.0.2";

  private static final Logger log = LoggerFactory.getLogger(DelayedNetwork.class);
  private static final int BUFFER_BYTES = 256 << 10;

  private static final ThreadFactory THREADS =
      Thread.ofPlatform().daemon().name("delayed-network").factory();

  private interface Transfer {
    void run() throws IOException;
  }

  private final long delayNanos;
  private final Set<Closeable> open = ConcurrentHashMap.newKeySet();

  // One thread keeps the bytes in order, and wakes up least often.
  private final ScheduledExecutorService sender = new ScheduledThreadPoolExecutor(1, THREADS);

  /** {@code delay} applies in each direction. */
  DelayedNetwork(Duration delay) {
    this.delayNanos = delay.toNanos();
  }

  void relay(List<Peer> peers) throws IOException {
    for (Peer peer : peers) {
      ServerSocket listener = new ServerSocket(peer.port(), 0, InetAddress.getByName(peer.host()));
      open.add(listener);
      THREADS.newThread(() -> run(() -> accept(listener), listener)).start();
    }
  }

  private void accept(ServerSocket listener) throws IOException {
    while (true) {
      Socket caller = listener.accept();
      open.add(caller);
      run(() -> connect(caller, listener.getLocalPort()), caller);
    }
  }

  private void connect(Socket caller, int port) throws IOException {
    Socket node = new Socket(NODE_HOST, port);
    open.add(node);
    THREADS.newThread(() -> run(() -> forward(caller, node), caller, node)).start();
    THREADS.newThread(() -> run(() -> forward(node, caller), caller, node)).start();
  }

  private void forward(Socket from, Socket to) throws IOException {
    to.setTcpNoDelay(true);
    InputStream in = from.getInputStream();
    byte[] buffer = new byte[BUFFER_BYTES];
    for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
      byte[] bytes = Arrays.copyOf(buffer, count);
      afterDelay(() -> run(() -> to.getOutputStream().write(bytes), from, to));
    }
    afterDelay(() -> closeAll(from, to));
  }

  private void afterDelay(Runnable action) {
    var _ = sender.schedule(action, delayNanos, TimeUnit.NANOSECONDS);
  }

  /** A node that has not started yet, or has ended, looks the same through the relay. */
  private void run(Transfer transfer, Closeable... sockets) {
    try {
      transfer.run();
    } catch (IOException | RejectedExecutionException e) {
      log.debug("A relayed connection has ended.", e);
      closeAll(sockets);
    }
  }

  private void closeAll(Closeable... sockets) {
    for (Closeable socket : sockets) {
      open.remove(socket);
      try {
        socket.close();
      } catch (IOException e) {
        log.warn("Cannot close {}.", socket, e);
      }
    }
  }

  @Override
  public void close() {
    sender.shutdownNow();
    closeAll(open.toArray(Closeable[]::new));
  }
}
