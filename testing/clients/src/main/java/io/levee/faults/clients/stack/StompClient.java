package io.levee.faults.clients.stack;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.faults.clients.model.Address;
import io.levee.faults.clients.model.Payload;
import io.levee.faults.harness.Run;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.activemq.transport.stomp.StompConnection;
import org.apache.activemq.transport.stomp.StompFrame;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** ActiveMQ's STOMP client, with receipts, individual acknowledgements and a reconnect loop. */
final class StompClient implements Client {

  /** A connection that is opened again after an error. Used by one thread. */
  private final class Link {
    private final List<StompFrame> setup;
    private StompConnection connection;

    Link(StompFrame... setup) {
      this.setup = List.of(setup);
    }

    StompConnection connection() throws Exception {
      for (int attempt = 0; connection == null; attempt++) {
        URI url = urls.get(attempt % urls.size());
        try {
          connection = new StompConnection();
          connection.open(url.getHost(), url.getPort());
          connection.connect(new HashMap<>(Map.of("accept-version", "1.2", "host", "localhost")));
          for (StompFrame frame : setup) {
            connection.sendFrame(frame.format());
          }
        } catch (Exception e) { // connect throws a plain Exception for an ERROR frame
          log.debug("Cannot connect to {}", url, e);
          close();
          Thread.sleep(BrokerUrls.MAX_RECONNECT_DELAY_MILLIS / urls.size());
        }
      }
      return connection;
    }

    ConnectionLostException lost(IOException cause) throws IOException {
      application.disconnected(cause);
      close();
      return new ConnectionLostException(cause);
    }

    void send(Payload payload) throws Exception {
      Map<String, String> headers =
          Map.of("destination", path(payload.address()), "persistent", "true", "receipt", "sent");
      StompConnection current = connection();
      try {
        current.sendFrame(
            new StompFrame("SEND", headers, payload.toString().getBytes(UTF_8)).format());
        expect("RECEIPT", current.receive(Run.LIMIT.toMillis()));
      } catch (IOException e) {
        throw lost(e);
      }
    }

    void close() throws IOException {
      if (connection != null) {
        connection.close();
        connection = null;
      }
    }
  }

  private static final Logger log = LoggerFactory.getLogger(StompClient.class);

  private final Application application;
  private final List<URI> urls;
  private final Link plain = new Link();
  private final Link results = new Link();
  private final Link orders;
  private final Pollers pollers;

  StompClient(Application application, BrokerUrls brokers) {
    this.application = application;
    urls = brokers.withScheme("stomp");
    String queue = path(application.lane().orders());
    orders =
        new Link(
            new StompFrame(
                "SUBSCRIBE",
                Map.of("id", "orders", "destination", queue, "ack", "client-individual")));
    pollers = new Pollers(application);
    pollers.start(this::poll);
  }

  private void poll() throws Exception {
    StompConnection connection = orders.connection();
    try {
      StompFrame order = expect("MESSAGE", connection.receive(Pollers.RECEIVE_MILLIS));
      application.handle(order.getBody(), results::send);
      connection.sendFrame(
          new StompFrame("ACK", Map.of("id", order.getHeaders().get("ack"))).format());
    } catch (SocketTimeoutException e) {
      log.trace("No order has arrived", e);
    } catch (IOException e) {
      throw orders.lost(e);
    } catch (RuntimeException e) {
      orders.close(); // redelivers the order; ActiveMQ would dead-letter it after a NACK
      throw e;
    }
  }

  private static StompFrame expect(String action, StompFrame frame) {
    if (!frame.getAction().equals(action)) {
      throw new IllegalStateException(frame.getAction() + ": " + frame.getHeaders().get("message"));
    }
    return frame;
  }

  private static String path(Address address) {
    return (address.topic() ? "/topic/" : "/queue/") + address.name();
  }

  @Override
  public void send(Payload payload) throws Exception {
    plain.send(payload);
  }

  @Override
  public void close() throws IOException, InterruptedException {
    pollers.stop();
    for (Link link : List.of(orders, results, plain)) {
      link.close();
    }
  }
}
