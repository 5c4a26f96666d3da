package io.levee.activemq.schema;

import io.levee.store.Bytes;
import java.io.IOException;
import java.util.Optional;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.Message;
import org.apache.activemq.openwire.OpenWireFormat;
import org.apache.activemq.util.ByteSequence;

/**
 * The message of a scheduled job, as the broker's scheduler writes it. Its sender got his answer
 * when it was scheduled. A queue without memory puts a message that still wants one aside, and
 * stores it later from another thread, when the job is gone already; one that wants none makes the
 * scheduler wait.
 */
public final class ScheduledPayload {

  private ScheduledPayload() {}

  /** The same message wanting no answer; what is not a message stays as it is. */
  public static JobPayload of(BrokerService broker, ByteSequence payload) {
    OpenWireFormat format = format(broker.getStoreOpenWireVersion());
    try {
      if (format.unmarshal(payload) instanceof Message message) {
        ByteSequence stored = payload;
        if (message.isResponseRequired()) {
          message.setResponseRequired(false);
          stored = format.marshal(message);
        }
        return new JobPayload(
            bytes(stored), Optional.of(JmsMessages.identity(message.getMessageId())));
      }
    } catch (IOException | RuntimeException e) {
      // A program may schedule what it likes, and is given back just that.
    }
    return anything(payload);
  }

  /** The same message in another version of OpenWire; what is not a message stays as it is. */
  public static ByteSequence rewritten(ByteSequence payload, int from, int to) {
    try {
      return from != to && format(from).unmarshal(payload) instanceof Message message
          ? format(to).marshal(message)
          : payload;
    } catch (IOException | RuntimeException e) {
      return payload;
    }
  }

  /** As the broker's scheduler has it. */
  private static OpenWireFormat format(int version) {
    OpenWireFormat format = new OpenWireFormat();
    format.setVersion(version);
    return format;
  }

  public static JobPayload anything(ByteSequence payload) {
    return new JobPayload(bytes(payload), Optional.empty());
  }

  private static Bytes bytes(ByteSequence sequence) {
    return Bytes.copyOf(sequence.getData(), sequence.getOffset(), sequence.getLength());
  }
}
