package io.levee.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.activemq.schema.AmqpEncoding;
import io.levee.activemq.schema.MessageCopies;
import io.levee.activemq.schema.MessageCorrection;
import io.levee.activemq.schema.PriorityBand;
import io.levee.activemq.schema.RawProperties;
import io.levee.cli.message.Bookmark;
import io.levee.cli.message.FoundMessage;
import io.levee.cli.message.JmsMessage;
import io.levee.cli.message.RawBody;
import io.levee.cli.message.Search;
import io.levee.cli.message.Selection;
import io.levee.cli.transfer.format.Address;
import io.levee.cli.transfer.format.ContentDigest;
import io.levee.cli.transfer.format.Fields;
import io.levee.cli.transfer.format.JmsFields;
import io.levee.cli.transfer.format.JsonLinesReader;
import io.levee.cli.transfer.format.RecordType;
import io.levee.cli.transfer.format.Totals;
import io.levee.cli.transfer.load.InvalidLine;
import io.levee.cli.transfer.load.RecordSequence;
import io.levee.cli.transfer.load.RecordSequence.Line;
import io.levee.leveldb.engine.directory.ArchiveDirectory;
import io.levee.store.Bytes;
import jakarta.jms.JMSException;
import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;

/** The JMS messages of an export, which can be read again: to check them, and to send them. */
final class ResendInput implements Closeable {

  /**
   * A message as it is sent again.
   *
   * @param source the destination that its record names
   * @param repeated whether another line with the same source, ID and content is sent instead
   * @param readAt the time that decides whether it has expired, in epoch milliseconds
   */
  record Entry(long line, String source, JmsMessage message, boolean repeated, long readAt) {
    Entry asRepeated() {
      return new Entry(line, source, message, true, readAt);
    }

    boolean isExpired() {
      long expiration = message.headers().getExpiration();
      return expiration > 0 && expiration <= readAt;
    }
  }

  /** One of the lines that share a source, a message ID and their content. */
  private record Copy(long line, long expiresAt) {
    Copy longerLived(Copy other) {
      return other.expiresAt > expiresAt ? other : this;
    }
  }

  /** Receives the messages in the order of their lines. */
  interface Visitor {
    void visit(Entry entry) throws IOException, JMSException;
  }

  private static final Set<RecordType> DECLARATIONS =
      EnumSet.of(
          RecordType.HEADER,
          RecordType.END,
          RecordType.DESTINATION,
          RecordType.SUBSCRIPTION,
          RecordType.LOG_TOPIC,
          RecordType.READER,
          RecordType.GROUP,
          RecordType.COLLECTION);

  /** They describe a message's place in the store that it came from. */
  private static final List<String> STORE_FIELDS =
      List.of(
          "sequence",
          "acknowledgedBy",
          "pendingFor",
          "prioritized",
          "retryAt",
          "position",
          "appendedAt",
          "key",
          "headers",
          "identity",
          "deduplicationKey",
          "eventAt",
          "producer",
          "producerSequence");

  /** The message has been delivered before, so it must not wait or repeat. */
  private static final List<String> SCHEDULING =
      List.of(
          ScheduledMessage.AMQ_SCHEDULED_DELAY,
          ScheduledMessage.AMQ_SCHEDULED_PERIOD,
          ScheduledMessage.AMQ_SCHEDULED_REPEAT,
          ScheduledMessage.AMQ_SCHEDULED_CRON,
          ScheduledMessage.AMQ_SCHEDULED_ID);

  private final Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
  private final FileChannel file;
  private final boolean keepRepeats;
  private final Selection selection;
  private Search search;
  private long foreign;

  /** The keys are hashes, which need less heap than the IDs. */
  private final Map<UUID, Copy> chosen = new HashMap<>();

  /** Standard input, which is {@code -}, and a pipe are first copied to a temporary file. */
  ResendInput(Path path, Selection selection, boolean keepRepeats) throws IOException {
    this.selection = selection;
    this.keepRepeats = keepRepeats;
    boolean standard = path.equals(FileBodySource.STANDARD_INPUT);
    if (!standard && (!Files.isReadable(path) || Files.isDirectory(path))) {
      throw new IOException(
          ArchiveDirectory.holdsArchive(path)
              ? "%1$s is an archive. Select its messages with 'levee export %1$s FILE' first."
                  .formatted(path)
              : "Cannot read " + path + ". Name a file that 'levee export' wrote.");
    }
    if (!standard && Files.isRegularFile(path)) {
      file = FileChannel.open(path);
      return;
    }
    file =
        FileChannel.open(
            Files.createTempFile(temporary, "levee-resend", null),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    try (InputStream in = standard ? System.in : new FileInputStream(path.toFile())) {
      in.transferTo(Channels.newOutputStream(file));
    } catch (IOException e) {
      file.close();
      throw new IOException("Cannot copy the input to " + temporary + ": " + e.getMessage(), e);
    }
  }

  /**
   * Visits the selected messages from {@code firstLine} on. Returns the last record's line, or 0.
   * The first pass cannot yet mark a message as repeated by a later line. A limit counts from the
   * start of the input, so that a continued run selects the same messages.
   */
  long forEach(long firstLine, LongConsumer progress, Visitor visitor)
      throws IOException, JMSException {
    JmsFields codec = new JmsFields();
    if (search == null) {
      search = selection.search();
      findOwnIds();
    }
    search.restart();
    foreign = 0;
    long room = selection.limit().map(Integer::longValue).orElse(Long.MAX_VALUE);
    boolean filtered = selection.isRestricted() || selection.limit().isPresent();
    long lastLine = 0;
    try (RecordSequence lines = lines()) {
      for (Optional<Line> line = lines.next(); line.isPresent(); line = lines.next()) {
        lastLine = line.get().number();
        // Also before the first line, because the interrupted run has sent those messages.
        boolean compared = !keepRepeats && line.get().fields().has("id");
        boolean needed = compared || filtered || lastLine >= firstLine;
        if (!needed || room == 0 || DECLARATIONS.contains(line.get().type())) {
          continue;
        }
        progress.accept(lastLine);
        if (selection.isRestricted() && !isJms(line.get())) {
          foreign++;
          continue;
        }
        Optional<Entry> entry = entry(line.get(), codec, System.currentTimeMillis());
        if (entry.isPresent()) {
          room--;
          boolean repeated = compared && isRepeated(entry.get());
          if (lastLine >= firstLine) {
            visitor.visit(repeated ? entry.get().asRepeated() : entry.get());
          }
        }
      }
    }
    if (room == 0) {
      search.stop();
    }
    return lastLine;
  }

  private RecordSequence lines() throws IOException {
    InputStream in = Channels.newInputStream(file.position(0));
    return new RecordSequence(new JsonLinesReader(in, temporary), new Totals());
  }

  /** A pass of its own, because a copy can precede the message that has kept its ID. */
  private void findOwnIds() throws IOException {
    if (!search.hasIds()) {
      return;
    }
    try (RecordSequence lines = lines()) {
      for (Optional<Line> line = lines.next(); line.isPresent(); line = lines.next()) {
        Fields fields = line.get().fields();
        try {
          if (line.get().type() == RecordType.MESSAGE && fields.has("id")) {
            search.noteOwnId(source(fields).toString(), fields.text("id"));
          }
        } catch (IllegalArgumentException e) {
          throw new InvalidLine(line.get().number(), e);
        }
      }
    }
  }

  private static Address source(Fields fields) {
    return fields.address(Address.Kind.QUEUE, Address.Kind.TOPIC, Address.Kind.LOG);
  }

  /** The filters' last pass. */
  Search search() {
    return search;
  }

  /** How many records the filters' last pass skipped, because they are no JMS messages. */
  long foreign() {
    return foreign;
  }

  private static boolean isJms(Line line) {
    return line.type() == RecordType.MESSAGE
        || (line.type() == RecordType.LOG_MESSAGE && line.fields().has("bodyType"));
  }

  /**
   * Chooses the first of the copies that expire last. Neither the clock nor {@code --expired} may
   * decide, or a continued run could choose another copy than the interrupted one did.
   */
  private boolean isRepeated(Entry entry) throws IOException {
    long expiration = entry.message().headers().getExpiration();
    Copy copy = new Copy(entry.line(), expiration > 0 ? expiration : Long.MAX_VALUE);
    return chosen.merge(fingerprint(entry), copy, Copy::longerLived).line() != entry.line();
  }

  private static UUID fingerprint(Entry entry) throws IOException {
    ActiveMQMessage headers = entry.message().headers();
    Bytes content = ContentDigest.of(entry.message());
    String name =
        String.join(
            "\n",
            entry.source(),
            headers.getMessageId().toProducerKey(),
            // The dead letters of several queues can share an id.
            MessageCopies.isDeadLetter(headers) ? headers.getOriginalDestination().toString() : "",
            HexFormat.of().formatHex(content.toArray()));
    return UUID.nameUUIDFromBytes(name.getBytes(UTF_8));
  }

  /** Empty if the filters do not choose it. They see the message as it was stored. */
  private Optional<Entry> entry(Line line, JmsFields codec, long now) throws IOException {
    Fields fields = line.fields();
    try {
      if (!isJms(line)) {
        throw new IllegalArgumentException(
            "The record is no JMS message of a queue or topic. Filter it out, or use 'levee import'.");
      }
      Address address = source(fields);
      Map<String, Object> origin = new LinkedHashMap<>();
      boolean hasId = fields.has("id");
      boolean hasTime = fields.has("timestamp");
      JmsMessage message = codec.read(fields, new ActiveMQQueue(address.name()));
      boolean taken =
          !selection.isRestricted()
              || search.accepts(address.toString(), found(fields, address, message, hasTime));
      STORE_FIELDS.forEach(fields::optional);
      fields.requireAllRead();
      if (!taken) {
        return Optional.empty();
      }
      if (hasId) {
        origin.put(JmsFields.ORIGINAL_ID, message.headers().getJMSMessageID());
      }
      if (hasTime) {
        origin.put(JmsFields.ORIGINAL_TIMESTAMP, message.headers().getTimestamp());
      }
      if (RawProperties.has(message.headers(), AmqpEncoding.FORMAT)) {
        MessageCorrection.requireKnownFormat(message.join());
      }
      RawProperties.edit(
          message.headers(),
          properties -> {
            SCHEDULING.forEach(properties::remove);
            origin.forEach(properties::putIfAbsent); // a message can be resent twice
          });
      forgetDelivery(message.headers());
      return Optional.of(new Entry(line.number(), address.toString(), message, false, now));
    } catch (IllegalArgumentException e) {
      throw new InvalidLine(line.number(), e);
    }
  }

  /** With the position that {@code levee browse} showed, and the best known time of arrival. */
  private static FoundMessage found(
      Fields fields, Address source, JmsMessage jms, boolean hasTime) {
    ActiveMQMessage headers = jms.headers();
    PriorityBand band =
        fields.flag("prioritized") ? PriorityBand.of(headers.getPriority()) : PriorityBand.DEFAULT;
    Bookmark position =
        new Bookmark(
            source.kind() == Address.Kind.QUEUE ? band.lane() : Bookmark.NO_GROUP,
            fields.count(source.kind() == Address.Kind.LOG ? "position" : "sequence"));
    Map<String, Object> known = new HashMap<>();
    LongStream.of(
            fields.time("appendedAt"),
            headers.getBrokerInTime(),
            hasTime ? headers.getTimestamp() : 0)
        .filter(millis -> millis != 0)
        .findFirst()
        .ifPresent(millis -> known.put("storedAt", Instant.ofEpochMilli(millis)));
    // A selector makes its message cache the properties, which are edited afterwards.
    JmsMessage copy = new JmsMessage((ActiveMQMessage) headers.copy(), jms.content());
    return FoundMessage.detached(position, known, RawBody.of(Bytes.EMPTY), Optional.of(copy));
  }

  /** Clears what brokers had added. A send replaces the id, the times and the transaction. */
  private static void forgetDelivery(ActiveMQMessage message) {
    message.setOriginalTransactionId(null);
    message.setRedeliveryCounter(0);
    message.setUserID(null);
    message.setBrokerInTime(0);
    message.setBrokerOutTime(0);
    message.setArrival(0);
    message.setCluster(null);
    message.setTargetConsumerId(null);
    message.setJMSXGroupFirstForConsumer(false);
    message.setRecievedByDFBridge(false);
    message.setDroppable(false);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
