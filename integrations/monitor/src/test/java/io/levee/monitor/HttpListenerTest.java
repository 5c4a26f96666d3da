package io.levee.monitor;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.levee.monitor.HttpListener.Page;
import io.levee.testkit.FullHeap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HttpListenerTest {

  private static final Page LARGE = new Page(200, "text/plain", new byte[16 << 20]);
  private static final Duration NEVER = Duration.ofHours(1);

  private final Http http = Http.onFreePort();
  private final List<Throwable> problems = new CopyOnWriteArrayList<>();
  private final List<Socket> sockets = new ArrayList<>();
  private HttpListener listener;

  private void listen(Duration timeout) throws IOException {
    listener =
        new HttpListener(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), http.port()),
            path ->
                switch (path) {
                  case "/large" -> LARGE;
                  case "/error" -> throw new OutOfMemoryError("test");
                  case "/full" -> throw new FullHeap.Indescribable();
                  default -> Page.text(200, path);
                },
            problems::add,
            timeout);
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

  static Stream<Arguments> requests() {
    return Stream.of(
        Arguments.of(200, "GET /live HTTP/1.0\r\n\r\n"),
        Arguments.of(200, "GET /live?verbose HTTP/1.1\r\nHost: x\r\n\r\n"),
        Arguments.of(200, "OPTIONS /live HTTP/1.0\r\n\r\n"),
        Arguments.of(400, "GET\r\n"),
        Arguments.of(404, "PRI * HTTP/2.0\r\n\r\n"),
        Arguments.of(405, "POST /live HTTP/1.1\r\nContent-Length: 4\r\n\r\nbody"));
  }

  @ParameterizedTest(name = "{index}: {0}")
  @MethodSource("requests")
  void answersOrRefuses(int status, String request) throws IOException {
    listen(NEVER);

    assertThat(reply(send(request))).startsWith("HTTP/1.1 " + status);
    assertThat(problems).isEmpty();
  }

  @Test
  void headHasNoBody() throws IOException {
    listen(NEVER);

    assertThat(reply(send("HEAD /live HTTP/1.1\r\n\r\n")))
        .containsIgnoringCase("Content-Length: 6\r\n")
        .endsWith("\r\n\r\n");
  }

  static Stream<String> endlessRequests() {
    return Stream.of(
        "\u0016\u0003\u0001 a TLS hello",
        "GET /" + "a".repeat(100_000),
        "GET /live HTTP/1.1\r\n" + "a: b\r\n".repeat(10_000),
        "POST /live HTTP/1.1\r\nContent-Length: 99999999999\r\n\r\nbody",
        "GET /large HTTP/1.1\r\n\r\n");
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("endlessRequests")
  void aClientThatKeepsSendingAndNeverReadsIsCutOff(String start) throws IOException {
    listen(Duration.ofMillis(200));
    Socket slow = send(start);

    await()
        .untilAsserted(
            () -> assertThatIOException().isThrownBy(() -> slow.getOutputStream().write('a')));
    assertThat(problems).isEmpty();
  }

  @Test
  void idleAndSlowClientsDoNotLockOutAProbeOrCutOffADownload() throws IOException {
    listen(NEVER);
    Socket download = send("GET /large HTTP/1.1\r\n\r\n");
    assertThat(download.getInputStream().read()).isEqualTo('H');
    for (int count = 0; count < 400; count++) {
      send(count % 2 == 0 ? "" : "GET /li");
      if (count % 100 == 0) {
        http.get("/live"); // macOS limits the accept backlog to 128
      }
    }

    assertThat(http.get("/live")).isEqualTo(new Http.Reply(200, "/live\n"));
    assertThat(reply(download).length()).isGreaterThan(16 << 20);
  }

  @Test
  void clientsThatNeverReadDoNotLockOutAProbe() throws IOException {
    listen(NEVER);
    for (int count = 0; count < 138; count++) {
      assertThat(send("GET /large HTTP/1.1\r\n\r\n").getInputStream().read()).isEqualTo('H');
    }

    assertThat(http.get("/live").status()).isEqualTo(200);
  }

  @Test
  void doesNotKeepTheJvmAlive() throws IOException {
    listen(NEVER);

    assertThat(Thread.getAllStackTraces().keySet())
        .filteredOn(thread -> thread.getName().equals("HTTP-Dispatcher"))
        .isNotEmpty()
        .allMatch(Thread::isDaemon);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/error", "/full"})
  void survivesAnErrorAndReportsIt(String path) throws IOException {
    listen(NEVER);

    assertThat(reply(send("GET " + path + " HTTP/1.1\r\n\r\n"))).isEmpty();

    assertThat(http.get("/live").status()).isEqualTo(200);
    await()
        .untilAsserted(
            () -> assertThat(problems).singleElement().isInstanceOf(OutOfMemoryError.class));
  }
}
