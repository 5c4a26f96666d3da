package io.levee.perf;

import static io.levee.perf.BrokerFeatures.row;
import static io.levee.perf.Feature.BODY_BYTES;
import static io.levee.perf.Feature.timed;
import static io.levee.perf.ManagedBroker.PATIENCE;
import static io.levee.perf.ManagedBroker.QUEUE;
import static io.levee.perf.ManagedBroker.STORED;
import static io.levee.perf.ManagedBroker.TOPIC;

import jakarta.jms.Connection;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.transport.stomp.StompFrame;
import org.apache.activemq.transport.stomp.StompWireFormat;
import org.apache.activemq.util.ByteSequence;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.fusesource.mqtt.client.Future;
import org.fusesource.mqtt.client.FutureConnection;
import org.fusesource.mqtt.client.MQTT;
import org.fusesource.mqtt.client.Message;
import org.fusesource.mqtt.client.QoS;
import org.fusesource.mqtt.client.Topic;

/** Confirmed sends, and the consumption of a stored backlog, through AMQP, STOMP and MQTT. */
final class ProtocolFeatures {

  static final List<Feature> ALL =
      List.of(
          row(
              "amqp-send",
              50,
              (b, n) -> {
                try (Connection amqp = amqp(b)) {
                  return timed(
                      n, () -> JmsSteps.send(amqp, QUEUE, n, BODY_BYTES), () -> b.size(QUEUE));
                }
              }),
          row(
              "amqp-consume",
              200,
              (b, n) -> {
                try (Connection amqp = amqp(b)) {
                  JmsSteps.fill(amqp, STORED, n, JmsSteps.PLAIN);
                  return timed(n, () -> JmsSteps.receive(amqp, STORED, n, 0) + b.await(STORED, 0));
                }
              }),
          row("stomp-send", 50, ProtocolFeatures::stompSend),
          row("stomp-consume", 200, ProtocolFeatures::stompConsume),
          row("mqtt-send", 50, (b, n) -> mqtt(b, n, true)),
          row("mqtt-consume", 50, (b, n) -> mqtt(b, n, false)));

  private ProtocolFeatures() {}

  private static Connection amqp(ManagedBroker b) throws Exception {
    Connection connection = new JmsConnectionFactory(b.active.url("amqp")).createConnection();
    connection.start();
    return connection;
  }

  private static double stompSend(ManagedBroker b, int n) throws Exception {
    Map<String, String> headers =
        Map.of(
            "destination",
            "/queue/" + QUEUE.getQueueName(),
            "persistent",
            "true",
            "receipt",
            "1",
            "content-length",
            Integer.toString(BODY_BYTES));
    try (Stomp stomp = new Stomp(b)) {
      return timed(
          n,
          () -> {
            for (int i = 0; i < n; i++) {
              stomp.write("SEND", headers, BODY_BYTES);
              stomp.read("RECEIPT");
            }
          },
          () -> b.size(QUEUE));
    }
  }

  private static double stompConsume(ManagedBroker b, int n) throws Exception {
    JmsSteps.fill(b.jms, STORED, n, JmsSteps.PLAIN);
    String queue = "/queue/" + STORED.getQueueName();
    try (Stomp stomp = new Stomp(b)) {
      return timed(
          0,
          () -> {
            stomp.write("SUBSCRIBE", Map.of("destination", queue, "ack", "client-individual"), 0);
            for (int i = 0; i < n; i++) {
              stomp.write("ACK", Map.of("message-id", stomp.read("MESSAGE").get("message-id")), 0);
            }
            return b.await(STORED, 0);
          });
    }
  }

  /** Publishes with QoS 1 while a persistent session is offline, which then catches up. */
  private static double mqtt(ManagedBroker b, int n, boolean timeTheSends) throws Exception {
    String topic = TOPIC.getTopicName();
    FutureConnection offline = mqtt(b, "reader", false);
    await(offline.subscribe(new Topic[] {new Topic(topic, QoS.AT_LEAST_ONCE)}));
    await(offline.disconnect());
    FutureConnection writer = mqtt(b, "writer", true);
    double sends =
        timed(
            n,
            () -> {
              for (int i = 0; i < n; i++) {
                await(
                    writer.publish(topic, ByteCosts.random(BODY_BYTES), QoS.AT_LEAST_ONCE, false));
              }
              return n; // the reader counts them
            });
    await(writer.disconnect());
    double receives =
        timed(
            (long) n * BODY_BYTES,
            () -> {
              FutureConnection reader = mqtt(b, "reader", false);
              long bytes = 0;
              for (int i = 0; i < n; i++) {
                Message message = await(reader.receive());
                bytes += message.getPayload().length;
                message.ack();
              }
              await(reader.unsubscribe(new String[] {topic}));
              await(reader.disconnect());
              return bytes;
            });
    return timeTheSends ? sends : receives;
  }

  private static FutureConnection mqtt(ManagedBroker b, String id, boolean clean) throws Exception {
    MQTT client = new MQTT();
    client.setHost(b.active.url("mqtt").replace("mqtt:", "tcp:"));
    client.setClientId(id);
    client.setCleanSession(clean);
    FutureConnection connection = client.futureConnection();
    await(connection.connect());
    return connection;
  }

  private static <T> T await(Future<T> reply) throws Exception {
    return reply.await(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  /** ActiveMQ's own STOMP client makes a system call for each byte of a header. */
  private static final class Stomp implements AutoCloseable {
    private final StompWireFormat format = new StompWireFormat();
    private final Socket socket;
    private final DataInputStream in;

    Stomp(ManagedBroker b) throws IOException {
      URI address = URI.create(b.active.url("stomp"));
      socket = new Socket(address.getHost(), address.getPort());
      format.setServerMode(false);
      socket.setTcpNoDelay(true);
      socket.setSoTimeout((int) PATIENCE.toMillis());
      in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
      write("CONNECT", Map.of(), 0);
      read("CONNECTED");
    }

    void write(String command, Map<String, String> headers, int bytes) throws IOException {
      ByteSequence frame =
          format.marshal(new StompFrame(command, new HashMap<>(headers), ByteCosts.random(bytes)));
      socket.getOutputStream().write(frame.data, frame.offset, frame.length);
    }

    Map<String, String> read(String command) throws IOException {
      StompFrame frame = (StompFrame) format.unmarshal(in);
      if (!command.equals(frame.getAction())) {
        throw new IOException("expected " + command + ", but received " + frame);
      }
      return frame.getHeaders();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
