package io.levee.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.testkit.process.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** An HTTP client for a port on loopback. */
record Http(int port) {

  record Reply(int status, String body) {}

  /** Ignores exceptions, because a port that is not open yet refuses the connection. */
  static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofSeconds(90)).ignoreExceptions();
  }

  static Http onFreePort() {
    return new Http(Ports.free());
  }

  static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException inUse) {
      return false;
    }
  }

  String address() {
    return "127.0.0.1:" + port;
  }

  Reply get(String path) {
    try {
      HttpURLConnection connection =
          (HttpURLConnection) URI.create("http://" + address() + path).toURL().openConnection();
      connection.setReadTimeout(60_000);
      int status = connection.getResponseCode();
      try (InputStream in =
          status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
        return new Reply(status, new String(in.readAllBytes(), UTF_8));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The status codes of /live, /ready and /active. */
  List<Integer> probes() {
    return List.of(get("/live").status(), get("/ready").status(), get("/active").status());
  }

  List<String> metrics() {
    return get("/metrics").body().lines().filter(line -> !line.startsWith("#")).toList();
  }
}
