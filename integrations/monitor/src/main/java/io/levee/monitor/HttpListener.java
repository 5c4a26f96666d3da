package io.levee.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.levee.store.PlainText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Serves read-only pages with the JDK's server. Each request has its own virtual thread, so that
 * slow clients cannot lock a probe out.
 */
final class HttpListener implements AutoCloseable {

  /** A response, whose body may be shared between requests. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Page(int status, String contentType, byte[] body) {

    /** One line of plain text. */
    static Page text(int status, String line) {
      byte[] body = (PlainText.of(line) + "\n").getBytes(UTF_8);
      return new Page(status, "text/plain; charset=utf-8", body);
    }
  }

  private static final int BACKLOG = 1024;

  private final Function<String, Page> pages;
  private final Consumer<Throwable> problems;
  private final Duration timeout;
  private final HttpServer server;

  /**
   * Binds the port and starts to serve.
   *
   * @param pages returns the page for a path
   * @param problems hears of failures other than those of a client
   * @param timeout for a request and its response together
   */
  HttpListener(
      InetSocketAddress address,
      Function<String, Page> pages,
      Consumer<Throwable> problems,
      Duration timeout)
      throws IOException {
    this.pages = pages;
    this.problems = problems;
    this.timeout = timeout;
    server = HttpServer.create(address, BACKLOG, "/", this::respond);
    server.setExecutor(exchange -> Thread.startVirtualThread(() -> runInTime(exchange)));
    // The server's thread is a daemon only if the thread that starts it is one.
    CompletableFuture.runAsync(server::start, Thread::startVirtualThread).join();
  }

  /** The server's own time limits are system properties, which belong to the application. */
  private void runInTime(Runnable exchange) {
    Thread thread = Thread.startVirtualThread(exchange);
    try {
      thread.join(timeout);
    } catch (InterruptedException e) {
      problems.accept(e);
    }
    thread.interrupt(); // closes the connection, if the exchange still waits for it
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      Page page = pageFor(exchange.getRequestMethod(), exchange.getRequestURI().getPath());
      Headers headers = exchange.getResponseHeaders();
      headers.set("Content-Type", page.contentType());
      headers.set("Allow", "GET, HEAD, OPTIONS");
      headers.set("Cache-Control", "no-store");
      headers.set("X-Content-Type-Options", "nosniff");
      headers.set("Connection", "close");
      if (exchange.getRequestMethod().equals("HEAD")) {
        headers.set("Content-Length", String.valueOf(page.body().length));
        exchange.sendResponseHeaders(page.status(), -1);
      } else {
        exchange.sendResponseHeaders(page.status(), page.body().length);
        // In chunks, because the server copies all that it is asked to write.
        new ByteArrayInputStream(page.body()).transferTo(exchange.getResponseBody());
      }
    } catch (RuntimeException | OutOfMemoryError e) {
      problems.accept(e);
      throw new IOException(e); // the server then forgets the connection
    }
  }

  private Page pageFor(String method, String path) {
    return switch (method) {
      case "GET", "HEAD" -> pages.apply(path);
      // HAProxy checks with OPTIONS, and for "/" unless it is given a path.
      case "OPTIONS" -> pages.apply(path.equals("/") ? "/active" : path);
      default -> Page.text(405, "This endpoint is read-only. Use GET.");
    };
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
