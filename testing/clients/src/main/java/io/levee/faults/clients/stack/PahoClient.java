package io.levee.faults.clients.stack;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.faults.clients.model.Address;
import io.levee.faults.clients.model.Payload;
import java.net.URI;
import java.util.List;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Paho with QoS 1: a persistent subscriber, and a publisher. A client that has lost its connection
 * is replaced, because Paho's automatic reconnect can hang before it sends CONNECT, on any store.
 */
final class PahoClient implements Client {

  private static final Logger log = LoggerFactory.getLogger(PahoClient.class);
  private static final int AT_LEAST_ONCE = 1;

  private final Application application;
  private final List<URI> urls;
  private final Pollers pollers;
  private MqttClient publisher; // guarded by this; a callback cannot wait on its own connection
  private volatile MqttClient subscriber;

  PahoClient(Application application, BrokerUrls brokers)
      throws MqttException, InterruptedException {
    this.application = application;
    urls = brokers.withScheme("mqtt");
    publisher = connect("publisher", true);
    subscriber = connect("subscriber", false);
    // Only once: the broker must keep the subscription through every event.
    subscriber.subscribe(topic(application.lane().orders()), AT_LEAST_ONCE);
    pollers = new Pollers(application);
    pollers.start(this::watchSubscriber);
  }

  private void watchSubscriber() throws MqttException, InterruptedException {
    Thread.sleep(BrokerUrls.MAX_RECONNECT_DELAY_MILLIS);
    if (!subscriber.isConnected()) {
      subscriber = connect("subscriber", false);
    }
  }

  private synchronized MqttClient publisher() throws MqttException, InterruptedException {
    if (!publisher.isConnected()) {
      publisher = connect("publisher", true);
    }
    return publisher;
  }

  private MqttClient connect(String role, boolean cleanSession)
      throws MqttException, InterruptedException {
    MqttConnectOptions options = new MqttConnectOptions();
    options.setCleanSession(cleanSession);
    options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
    for (int attempt = 0; ; attempt++) {
      String url = "tcp://" + urls.get(attempt % urls.size()).getAuthority();
      MqttClient client =
          new MqttClient(url, application.lane() + "-" + role, new MemoryPersistence());
      client.setCallback(new Callback());
      try {
        client.connect(options);
        return client;
      } catch (MqttException e) {
        log.debug("Cannot connect to {}", url, e);
        Thread.sleep(BrokerUrls.MAX_RECONNECT_DELAY_MILLIS / urls.size());
      }
    }
  }

  private final class Callback implements MqttCallback {
    @Override
    public void connectionLost(Throwable cause) {
      application.disconnected(cause);
    }

    /** After an exception Paho closes the connection, and the order stays unacknowledged. */
    @Override
    public void messageArrived(String topic, MqttMessage order) {
      application.handle(new String(order.getPayload(), UTF_8), PahoClient.this);
    }

    @Override
    public void deliveryComplete(IMqttDeliveryToken token) {
      // The blocking publish has waited for this.
    }
  }

  private static String topic(Address address) {
    return address.name().replace('.', '/');
  }

  /** MQTT 3.1.1 has no negative reply: a broker refuses a message by closing the connection. */
  @Override
  public void send(Payload payload)
      throws MqttException, ConnectionLostException, InterruptedException {
    try {
      publisher()
          .publish(
              topic(payload.address()), payload.toString().getBytes(UTF_8), AT_LEAST_ONCE, false);
    } catch (MqttException e) {
      switch (e.getReasonCode()) {
        case MqttException.REASON_CODE_CONNECTION_LOST,
            MqttException.REASON_CODE_CLIENT_NOT_CONNECTED,
            MqttException.REASON_CODE_CLIENT_DISCONNECTING,
            MqttException.REASON_CODE_CLIENT_EXCEPTION ->
            throw new ConnectionLostException(e);
        default -> throw e;
      }
    }
  }

  @Override
  public void close() throws MqttException, InterruptedException {
    pollers.stop();
    for (MqttClient client : List.of(subscriber, publisher())) {
      client.disconnect();
      client.close();
    }
  }
}
