package io.levee.installed;

import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import org.apache.activemq.transport.stomp.StompConnection;
import org.apache.activemq.transport.stomp.StompFrame;

/** STOMP, with a receipt for each send and each acknowledgement. */
final class StompClient implements Client {

  private static final String QUEUE = "/queue/over.stomp";

  private final StompConnection connection =
      new StompConnection() {
        // For the replies that must come. The default is 10 s.
        @Override
        public StompFrame receive() throws Exception {
          return receive(60_000);
        }
      };
  private boolean subscribed;
  private int receipts;

  StompClient(URI broker) throws Exception {
    connection.open(broker.getHost(), broker.getPort());
    connection.connect("", "");
  }

  @Override
  public void send(String text) throws Exception {
    HashMap<String, String> headers = new HashMap<>(Map.of("persistent", "true"));
    String receipt = "r" + receipts++;
    headers.put("receipt", receipt);
    connection.send(QUEUE, text, null, headers);
    awaitReceipt(receipt);
  }

  private void awaitReceipt(String receipt) throws Exception {
    StompFrame answer = connection.receive();
    if (!receipt.equals(answer.getHeaders().get("receipt-id"))) {
      throw new IllegalStateException("not the receipt " + receipt + " but " + answer);
    }
  }

  @Override
  public String take() throws Exception {
    if (!subscribed) {
      connection.subscribe(QUEUE, "client", new HashMap<>(Map.of("activemq.prefetchSize", "1")));
      subscribed = true;
    }
    try {
      StompFrame message = connection.receive(PATIENCE_MILLIS);
      acknowledge(message);
      return message.getBody();
    } catch (SocketTimeoutException nothingThere) {
      return null;
    }
  }

  private void acknowledge(StompFrame message) throws Exception {
    String id = message.getHeaders().get("message-id");
    connection.sendFrame("ACK\nmessage-id:" + id + "\n\n\0");
  }

  @Override
  public void close() throws Exception {
    connection.close();
  }
}
