package io.levee.activemq.failover;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;

import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.BrokerInfo;
import org.apache.activemq.command.WireFormatInfo;
import org.apache.activemq.openwire.OpenWireFormat;
import org.apache.activemq.openwire.OpenWireFormatFactory;
import org.apache.activemq.transport.DefaultTransportListener;

/** The client process of {@link PausedPeerTest}. It has an early and a late case for each URL. */
final class PausedPeerClient {

  static final String READY = "ready";
  static final String RESULT = "result: ";

  /** ActiveMQ ends a handshake that takes 30 s in all. */
  private static final long HANDSHAKE_PAUSE_MILLIS = 24_000;

  /**
   * A TLS handshake can take several read timeouts, because ActiveMQ's reader thread ignores those
   * that it gets. Without the manual's options, the client waits without limit.
   */
  private static final long LIMIT_SECONDS = 300;

  private PausedPeerClient() {}

  /** Takes a mode and the URLs. */
  public static void main(String[] arguments) throws Exception {
    String mode = arguments[0];
    Map<String, Callable<String>> cases = new LinkedHashMap<>();
    for (String url : List.of(arguments).subList(1, arguments.length)) {
      switch (mode) {
        case "pause" -> {
          cases.put(url + " before the first command", pause(url, false));
          cases.put(url + " after a send", pause(url, true));
        }
        case "handshake" -> {
          cases.put(url + " before the first byte", () -> shakeHands(URI.create(url), false));
          cases.put(url + " after TLS, if any", () -> shakeHands(URI.create(url), true));
        }
        case "leave" -> {
          cases.put(url + " in the handshake", () -> timed(() -> sender(connect(url), 1).call()));
          Callable<Void> large = sender(connect(url), 2 << 20);
          cases.put(url + " in a write", () -> timed(large));
        }
        default -> throw new IllegalArgumentException(mode);
      }
    }
    if (!mode.equals("handshake")) {
      System.out.println(READY);
      System.in.read();
    }
    run(cases);
    System.exit(0);
  }

  private static void run(Map<String, Callable<String>> cases) throws InterruptedException {
    Iterator<Future<String>> results =
        Executors.newCachedThreadPool()
            .invokeAll(cases.values(), LIMIT_SECONDS, SECONDS)
            .iterator();
    for (String name : cases.keySet()) {
      try {
        System.out.println(RESULT + name + ": " + results.next().get());
      } catch (ExecutionException | CancellationException e) {
        System.out.println(RESULT + name + ": " + e);
      }
    }
  }

  /** A plain connection that was dropped fails its send, and a {@code failover:} one is counted. */
  private static Callable<String> pause(String url, boolean used) throws Exception {
    ActiveMQConnection connection = connect(url);
    await().until(() -> connection.getBrokerInfo() != null);
    AtomicInteger disconnects = new AtomicInteger();
    connection.addTransportListener(
        new DefaultTransportListener() {
          @Override
          public void transportInterupted() {
            disconnects.incrementAndGet();
          }
        });
    if (used) {
      sender(connection, 1).call();
    }
    return () -> {
      sender(connection, 1).call();
      return disconnects + " disconnects";
    };
  }

  private static String shakeHands(URI address, boolean tlsFirst)
      throws IOException, InterruptedException {
    SocketFactory factory =
        address.getScheme().equals("ssl")
            ? SSLSocketFactory.getDefault()
            : SocketFactory.getDefault();
    // Before the connect: on a busy machine, loading these classes can outlast the broker's limit.
    OpenWireFormat format = (OpenWireFormat) new OpenWireFormatFactory().createWireFormat();
    ByteArrayOutputStream offer = new ByteArrayOutputStream();
    format.marshal(format.getPreferedWireFormatInfo(), new DataOutputStream(offer));
    try (Socket socket = factory.createSocket(address.getHost(), address.getPort())) {
      long connected = System.nanoTime();
      if (tlsFirst && socket instanceof SSLSocket tls) {
        tls.startHandshake();
      }
      MILLISECONDS.sleep(
          HANDSHAKE_PAUSE_MILLIS - NANOSECONDS.toMillis(System.nanoTime() - connected));
      offer.writeTo(socket.getOutputStream());
      DataInputStream in = new DataInputStream(socket.getInputStream());
      format.renegotiateWireFormat((WireFormatInfo) format.unmarshal(in));
      Object greeting = format.unmarshal(in);
      return greeting instanceof BrokerInfo ? "greeted" : greeting.toString();
    }
  }

  private static String timed(Callable<Void> send) throws Exception {
    long start = System.nanoTime();
    send.call();
    return "sent after " + NANOSECONDS.toMillis(System.nanoTime() - start) + " ms";
  }

  private static ActiveMQConnection connect(String url) throws JMSException {
    return (ActiveMQConnection) new ActiveMQConnectionFactory(url).createConnection();
  }

  private static Callable<Void> sender(ActiveMQConnection connection, int bytes)
      throws JMSException {
    Session session = connection.createSession();
    MessageProducer producer = session.createProducer(session.createQueue("orders"));
    return () -> {
      producer.send(session.createTextMessage("x".repeat(bytes)));
      return null;
    };
  }
}
