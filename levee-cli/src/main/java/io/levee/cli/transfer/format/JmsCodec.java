package io.levee.cli.transfer.format;

import io.levee.activemq.admin.OfflineStore;
import io.levee.activemq.schema.BrokerDestinations;
import io.levee.activemq.schema.DetachedContent;
import io.levee.activemq.schema.JmsMessages;
import io.levee.cli.message.JmsDecoder;
import io.levee.cli.message.JmsMessage;
import io.levee.cli.message.RawBody;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.DestinationOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.openwire.OpenWireFormat;
import org.apache.activemq.util.ByteSequence;

/** Converts between the adapter's stored forms and {@link JmsMessage}. Not thread-safe. */
public final class JmsCodec {

  /**
   * The OpenWire version of scheduled jobs, unless the broker sets {@code storeOpenWireVersion}.
   */
  public static final int DEFAULT_JOB_VERSION = OpenWireFormat.DEFAULT_STORE_VERSION;

  private final JmsDecoder decoder = JmsDecoder.lenient();
  private final JmsMessages messages;
  private final DetachedContent detached;
  private final OpenWireFormat jobs = new OpenWireFormat(); // as in the broker's scheduler

  public JmsCodec(OfflineStore offline) {
    messages = offline.newMessageCodec();
    detached = new DetachedContent(messages);
  }

  /** The options that the broker gives a destination; empty for a dead-letter channel. */
  public static Optional<DestinationOptions> brokerOptions(Destination destination) {
    return switch (destination.kind()) {
      case QUEUE -> Optional.of(BrokerDestinations.QUEUE_OPTIONS);
      case TOPIC -> Optional.of(BrokerDestinations.TOPIC_OPTIONS);
      case DEAD_LETTER_CHANNEL -> Optional.empty();
    };
  }

  /** Whether a broker would use this destination. */
  public static boolean isBrokers(DestinationInfo info) {
    return brokerOptions(info.destination()).filter(info.options()::equals).isPresent();
  }

  /** The broker's name for a queue or a JMS topic. */
  public static ActiveMQDestination toJms(Destination destination) {
    return destination.kind() == Destination.Kind.QUEUE
        ? new ActiveMQQueue(destination.name())
        : new ActiveMQTopic(destination.name());
  }

  /** The message in a stored header and body; empty if a broker did not write them. */
  public Optional<JmsMessage> decode(Bytes header, RawBody body) throws IOException {
    try {
      return decoder.decode(header, body).filter(JmsCodec::isComplete);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** The stored header for {@code message}, whose content becomes the stored body. */
  public Bytes header(JmsMessage message) throws IOException {
    if (message.content().isEmpty()) {
      return messages.header(message.headers());
    }
    long size = message.content().get().size();
    if (size > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(
          "The body has " + size + " bytes, but a JMS message holds less than 2 GiB.");
    }
    return detached.header(message.headers(), (int) size);
  }

  /** The message of a scheduled job; empty if a plug-in scheduled something else. */
  public Optional<JmsMessage> decodeJob(Bytes payload) {
    try {
      jobs.setVersion(JmsDecoder.scheduledVersion(payload));
      ActiveMQMessage message =
          (ActiveMQMessage) jobs.unmarshal(new ByteSequence(payload.toArray()));
      return Optional.of(JmsMessage.split(message)).filter(JmsCodec::isComplete);
    } catch (IOException | RuntimeException e) {
      return Optional.empty();
    }
  }

  /** The job's payload for a broker whose {@code storeOpenWireVersion} is {@code version}. */
  public Bytes jobPayload(JmsMessage message, int version) throws IOException {
    jobs.setVersion(version);
    ByteSequence bytes = jobs.marshal(message.join());
    return Bytes.copyOf(bytes.getData(), bytes.getOffset(), bytes.getLength());
  }

  private static boolean isComplete(JmsMessage message) {
    return message.headers().getMessageId() != null && message.headers().getDestination() != null;
  }
}
