package io.levee.monitor;

import io.levee.store.worker.OomSafeLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Serves GET requests on one thread, with bounded memory and sockets. At the limit a new connection
 * replaces an old one, so that slow clients cannot lock a probe out.
 *
 * <p>The JDK's server is not used, because it needs a thread for each slow client and takes its
 * limits from system properties, which belong to the application.
 */
final class HttpListener implements AutoCloseable {

  static final int MAX_CONNECTIONS = 128;

  private static final long TICK_MILLIS = 200;

  /** Well below the limit, so that a connection is read before newer ones can replace it. */
  private static final int ACCEPTS_PER_ROUND = 16;

  private interface Action {
    boolean run(HttpConnection connection) throws IOException;
  }

  private final ServerSocketChannel server;
  private final Selector selector;
  private final Function<String, Response> pages;
  private final LongSupplier nanoTime;
  private final Consumer<Throwable> problems;
  private final Set<HttpConnection> connections = new LinkedHashSet<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile boolean closed;

  /**
   * Binds the port and starts the thread.
   *
   * @param pages returns the response for a path, without blocking
   * @param problems hears of failures other than those of a client, without blocking
   * @param nanoTime the clock of the connections' deadlines
   */
  HttpListener(
      InetSocketAddress address,
      Function<String, Response> pages,
      Consumer<Throwable> problems,
      LongSupplier nanoTime)
      throws IOException {
    if (address.isUnresolved()) {
      throw new UnknownHostException("The host is unknown");
    }
    this.pages = pages;
    this.nanoTime = nanoTime;
    this.problems = problems;
    server = ServerSocketChannel.open();
    try {
      server.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(address, 1024);
      server.configureBlocking(false);
      selector = Selector.open();
      server.register(selector, SelectionKey.OP_ACCEPT);
    } catch (IOException e) {
      server.close();
      throw e;
    }
    Thread thread = new Thread(this::run, "levee-monitor-http");
    thread.setDaemon(true);
    thread.start();
  }

  private void run() {
    try (server;
        selector) {
      new OomSafeLoop(
              this::serveUntilClosed, warning -> problems.accept(new OutOfMemoryError(warning)))
          .run();
      List.copyOf(connections).forEach(this::drop);
    } catch (IOException e) {
      problems.accept(e);
    } finally {
      ended.complete(null);
    }
  }

  private void serveUntilClosed() {
    while (!closed) {
      try {
        serve();
      } catch (IOException | RuntimeException | OutOfMemoryError e) {
        // The process may be out of file descriptors or heap, and may get them back.
        problems.accept(e);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS));
      }
    }
  }

  private void serve() throws IOException {
    selector.select(
        key -> {
          if (key.attachment() instanceof HttpConnection connection) {
            run(connection, HttpConnection::proceed);
          }
        },
        connections.isEmpty() ? 0 : TICK_MILLIS);
    List.copyOf(connections).forEach(each -> run(each, HttpConnection::checkDeadline));
    for (int accepted = 0; accepted < ACCEPTS_PER_ROUND; accepted++) {
      SocketChannel socket = server.accept();
      if (socket == null) {
        return;
      }
      add(socket);
    }
  }

  private void add(SocketChannel socket) throws IOException {
    if (connections.size() == MAX_CONNECTIONS) {
      // Takes from the larger group, so that neither downloads nor new requests are crowded out.
      boolean writers =
          connections.stream().filter(HttpConnection::isWriting).count() > MAX_CONNECTIONS / 2;
      drop(
          connections.stream()
              .filter(each -> each.isWriting() == writers)
              .findFirst()
              .orElseThrow());
    }
    try {
      SelectionKey key = socket.configureBlocking(false).register(selector, 0);
      HttpConnection connection = new HttpConnection(key, pages, nanoTime);
      key.attach(connection);
      connections.add(connection);
    } catch (IOException | OutOfMemoryError e) {
      socket.close();
      throw e;
    }
  }

  private void run(HttpConnection connection, Action action) {
    boolean keep = false;
    try {
      keep = action.run(connection);
    } catch (IOException clientGone) {
      // Probes that only connect, and clients that time out, reset their connections.
    } finally {
      if (!keep) {
        drop(connection);
      }
    }
  }

  private void drop(HttpConnection connection) {
    connections.remove(connection);
    try {
      connection.close();
    } catch (IOException e) {
      problems.accept(e);
    }
  }

  @Override
  public void close() {
    closed = true;
    selector.wakeup();
    ended.join();
  }
}
