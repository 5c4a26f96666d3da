package io.levee.cli.transfer.format;

import io.levee.activemq.schema.OpenWire;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.BrokerId;
import org.apache.activemq.command.CommandTypes;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.DataStructure;
import org.apache.activemq.command.LocalTransactionId;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.command.XATransactionId;
import org.apache.activemq.openwire.OpenWireFormat;
import org.apache.activemq.util.ByteSequence;

/** The text forms of ActiveMQ's destinations and identifiers. Null stays null. */
public final class JmsNames {

  private static final Pattern LOCAL_TRANSACTION =
      Pattern.compile("TX:(.*):(-?\\d+)", Pattern.DOTALL);
  private static final Pattern XA_TRANSACTION =
      Pattern.compile("XID:(-?\\d+):(\\p{XDigit}*):(\\p{XDigit}*)");
  private static final Pattern PRODUCER = Pattern.compile(".*:-?\\d+:-?\\d+", Pattern.DOTALL);
  private static final Pattern MESSAGE =
      Pattern.compile(PRODUCER.pattern() + ":\\d+", Pattern.DOTALL);

  private JmsNames() {}

  /** Unlike the qualified name, this keeps the type of a composite destination. */
  public static String of(ActiveMQDestination destination) {
    if (destination == null) {
      return null;
    }
    return (destination.isTemporary() ? "temp-" : "")
        + (destination.isQueue() ? "queue://" : "topic://")
        + destination.getPhysicalName();
  }

  /** A name without a prefix is a queue. */
  public static ActiveMQDestination destination(Value value) {
    return ActiveMQDestination.createDestination(value.text(), ActiveMQDestination.QUEUE_TYPE);
  }

  static String of(TransactionId id) {
    if (id instanceof XATransactionId xid) {
      HexFormat hex = HexFormat.of();
      return "XID:"
          + xid.getFormatId()
          + ":"
          + hex.formatHex(xid.getGlobalTransactionId())
          + ":"
          + hex.formatHex(xid.getBranchQualifier());
    }
    return id == null ? null : id.getTransactionKey();
  }

  static TransactionId transaction(Value value) {
    Matcher local = LOCAL_TRANSACTION.matcher(value.text());
    if (local.matches()) {
      return new LocalTransactionId(
          new ConnectionId(local.group(1)), Long.parseLong(local.group(2)));
    }
    Matcher xa = XA_TRANSACTION.matcher(value.text());
    if (!xa.matches()) {
      throw value.expected("TX:connection:number or XID:format:hex:hex");
    }
    XATransactionId xid = new XATransactionId();
    xid.setFormatId(Integer.parseInt(xa.group(1)));
    xid.setGlobalTransactionId(HexFormat.of().parseHex(xa.group(2)));
    xid.setBranchQualifier(HexFormat.of().parseHex(xa.group(3)));
    return xid;
  }

  static ProducerId producer(Value value) {
    if (!PRODUCER.matcher(value.text()).matches()) {
      throw value.expected("a producer id such as ID:host-1:1:1");
    }
    return new ProducerId(value.text());
  }

  static MessageId message(Value value) {
    String text = value.text();
    if (!MESSAGE.matcher(text).matches()) {
      throw value.expected("absent, or a message id such as ID:host-1:1:1:1");
    }
    int last = text.lastIndexOf(':');
    return new MessageId(text.substring(0, last), Long.parseLong(text.substring(last + 1)));
  }

  static List<String> of(BrokerId[] brokers) {
    return brokers == null ? null : Stream.of(brokers).map(BrokerId::getValue).toList();
  }

  static BrokerId[] brokers(Value value) {
    return value.list().stream().map(id -> new BrokerId(id.text())).toArray(BrokerId[]::new);
  }

  /** Fields that only the broker's own messages use are kept in OpenWire. */
  static byte[] marshal(DataStructure structure) throws IOException {
    if (structure == null) {
      return null;
    }
    ByteSequence bytes = OpenWire.format(CommandTypes.PROTOCOL_VERSION).marshal(structure);
    return Arrays.copyOfRange(
        bytes.getData(), bytes.getOffset(), bytes.getOffset() + bytes.getLength());
  }

  static <T> T unmarshal(Value value, Class<T> type) {
    byte[] bytes = value.base64();
    OpenWireFormat format = OpenWire.format(CommandTypes.PROTOCOL_VERSION);
    format.setMaxFrameSizeEnabled(true);
    format.setMaxFrameSize(bytes.length);
    try {
      return type.cast(format.unmarshal(new ByteSequence(bytes)));
    } catch (IOException | RuntimeException e) {
      throw value.expected("the OpenWire bytes that an export wrote");
    }
  }
}
