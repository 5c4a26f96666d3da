package io.levee.monitor;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.testkit.FullHeap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HttpListenerTest {

  private static final Response LARGE = new Response("200 OK", "text/plain", new byte[16 << 20]);

  private final Http http = Http.onFreePort();
  private final List<Throwable> problems = new CopyOnWriteArrayList<>();
  private final List<Socket> sockets = new ArrayList<>();
  private final AtomicLong nanos = new AtomicLong();
  private HttpListener listener;

  @BeforeEach
  void listen() throws IOException {
    listener =
        new HttpListener(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), http.port()),
            path ->
                switch (path) {
                  case "/large" -> LARGE;
                  case "/error" -> throw new OutOfMemoryError("test");
                  case "/full" -> throw new FullHeap.Indescribable();
                  default -> Response.text("200 OK", path);
                },
            this::report,
            nanos::get);
  }

  private void report(Throwable problem) {
    if (problem instanceof FullHeap.Indescribable full) {
      throw full;
    }
    problems.add(problem);
  }

  @AfterEach
  void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  private Socket send(String text) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), http.port());
    sockets.add(socket);
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    return socket;
  }

  private static String reply(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
  }

  /** Returns when the listener has accepted the earlier connections and read what they sent. */
  private void roundTrip() {
    assertThat(http.get("/live").status()).isEqualTo(200);
  }

  static Stream<Arguments> requests() {
    return Stream.of(
        Arguments.of(200, "GET /live HTTP/1.0\n\n"),
        Arguments.of(200, "GET /live?verbose HTTP/1.1\r\nHost: x\r\n\r\n"),
        Arguments.of(400, "\u0016\u0003\u0001 a TLS hello"),
        Arguments.of(200, "OPTIONS /live HTTP/1.0\r\n\r\n"),
        Arguments.of(400, "GET\r\n"),
        Arguments.of(400, "PRI * HTTP/2.0\r\n\r\n"),
        Arguments.of(405, "POST /live HTTP/1.1\r\nContent-Length: 99999999999\r\n\r\nbody"),
        Arguments.of(431, "GET /" + "a".repeat(100_000)),
        Arguments.of(431, "GET /live HTTP/1.1\r\n" + "a: b\r\n".repeat(10_000)));
  }

  @ParameterizedTest(name = "{index}: {0}")
  @MethodSource("requests")
  void answersOrRefuses(int status, String request) throws IOException {
    assertThat(reply(send(request))).startsWith("HTTP/1.1 " + status);
    assertThat(problems).isEmpty();
  }

  @Test
  void headHasNoBody() throws IOException {
    assertThat(reply(send("HEAD /live HTTP/1.1\r\n\r\n")))
        .contains("Content-Length: 6\r\n")
        .endsWith("\r\n\r\n");
  }

  @Test
  void silentClientTimesOut() throws IOException {
    Socket silent = send("");
    roundTrip();

    nanos.set(HttpConnection.REQUEST_TIME.toNanos());

    assertThat(reply(silent)).startsWith("HTTP/1.1 408");
    assertThat(problems).isEmpty();
  }

  @Test
  void dripFeedDoesNotExtendTheDeadline() throws IOException {
    Socket slow = send("GET /live HTTP/1.1\r\nX: ");
    roundTrip();
    nanos.set(HttpConnection.REQUEST_TIME.toNanos() - 1);
    slow.getOutputStream().write('a');
    roundTrip();
    assertThat(slow.getInputStream().available()).isZero();

    nanos.incrementAndGet();

    assertThat(reply(slow)).startsWith("HTTP/1.1 408");
  }

  @Test
  void slowClientsDoNotLockOutAProbeOrCutOffADownload() throws IOException {
    Socket download = send("GET /large HTTP/1.1\r\n\r\n");
    assertThat(download.getInputStream().read()).isEqualTo('H');
    Socket oldest = send("");
    for (int count = 0; count < 3 * HttpListener.MAX_CONNECTIONS; count++) {
      send("GET /li");
      if (count % 100 == 0) {
        roundTrip(); // macOS limits the accept backlog to 128
      }
    }

    assertThat(http.get("/live")).isEqualTo(new Http.Reply(200, "/live\n"));
    assertThat(reply(download).length()).isGreaterThan(16 << 20);
    assertThat(reply(oldest)).as("closed for room, and not for its deadline").isEmpty();
    // The thread of an earlier test's listener may still be exiting.
    await()
        .untilAsserted(() ->
            assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> thread.getName().equals("levee-monitor-http"))
                .hasSize(1));
  }

  @Test
  void clientsThatNeverReadDoNotLockOutAProbe() throws IOException {
    for (int count = 0; count < HttpListener.MAX_CONNECTIONS + 10; count++) {
      assertThat(send("GET /large HTTP/1.1\r\n\r\n").getInputStream().read()).isEqualTo('H');
    }
    Socket probe = send("GET /live HTTP/1.1\r\n");
    assertThat(http.get("/live").status()).isEqualTo(200);
    probe.getOutputStream().write('\n');

    assertThat(reply(probe)).startsWith("HTTP/1.1 200");
    assertThat(reply(sockets.get(0)).length())
        .as("the oldest download is cut off")
        .isLessThan(16 << 20);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/error", "/full"})
  void survivesAnErrorAndReportsIt(String path) throws IOException {
    assertThat(reply(send("GET " + path + " HTTP/1.1\r\n\r\n"))).isEmpty();

    assertThat(http.get("/live").status()).isEqualTo(200);
    assertThat(problems).singleElement().isInstanceOf(OutOfMemoryError.class);
  }
}
