package io.levee.activemq.schema;

import io.levee.store.Bytes;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import org.apache.activemq.command.SubscriptionInfo;
import org.apache.activemq.util.SubscriptionKey;

/** The one place that turns the broker's durable subscriptions into stored ones and back. */
public final class JmsSubscriptions {

  private final OpenWire openWire = new OpenWire();

  /**
   * The stored name. The length of the client's name comes first, so that no two subscriptions
   * share one whatever characters their names have.
   */
  public static Bytes name(String clientId, String subscriptionName) {
    String client = String.valueOf(clientId);
    return Bytes.utf8(client.length() + ":" + client + ":" + subscriptionName);
  }

  /** A stored name as people read it: the client, a colon, the subscription. */
  public static String readable(Bytes name) {
    String text = name.toUtf8();
    return text.substring(text.indexOf(':') + 1);
  }

  public static Bytes name(SubscriptionInfo subscription) {
    return name(subscription.getClientId(), subscription.getSubscriptionName());
  }

  public static Bytes name(SubscriptionKey key) {
    return name(key.getClientId(), key.getSubscriptionName());
  }

  /**
   * All that the broker keeps of a subscription: a version of OpenWire, and the marshalled form.
   */
  public Bytes toStored(SubscriptionInfo subscription) throws IOException {
    return Bytes.wrap(openWire.toBytes(subscription));
  }

  /** Whether both hold the same, in whichever version of OpenWire the stored one was written. */
  public boolean isSame(Bytes stored, Bytes fresh) throws IOException {
    return stored.equals(fresh) || toStored(toJms(stored)).equals(fresh);
  }

  public SubscriptionInfo toJms(Bytes stored) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(stored.toArray()));
    int version = in.readUnsignedByte();
    return (SubscriptionInfo) openWire.read(version, in);
  }
}
