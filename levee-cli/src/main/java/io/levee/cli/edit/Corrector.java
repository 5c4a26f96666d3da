package io.levee.cli.edit;

import io.levee.activemq.schema.AmqpEncoding;
import io.levee.activemq.schema.Corrections;
import io.levee.cli.browse.MessageDiff;
import io.levee.cli.edit.Action.Change;
import io.levee.cli.edit.Action.Leave;
import io.levee.cli.edit.Action.Step;
import io.levee.cli.message.FoundMessage;
import io.levee.cli.message.JmsMessage;
import io.levee.cli.message.RawBody;
import io.levee.leveldb.edit.Correction;
import io.levee.leveldb.edit.Correction.Form;
import io.levee.leveldb.edit.Correction.Property;
import io.levee.leveldb.edit.Subject;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.activemq.command.ActiveMQMessage;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** A picocli mixin with the options that give a message new content when it is moved or retried. */
final class Corrector {

  /** A running store takes requests of 4 MiB. */
  private static final int MAX_ONLINE_BYTES = 4_000_000;

  private static final int MAX_SHOWN = 20;

  /** How an amqp-value section with a short or a long string begins, in hex. */
  private static final Pattern AMQP_TEXT = Pattern.compile("005377[ab]1");

  @Option(
      names = "--set-property",
      paramLabel = "NAME[:TYPE]=VALUE",
      description =
          "Set a JMS property, or a header such as JMSCorrelationID. It keeps its type, and a new one is a string."
              + " TYPE is string, boolean, byte, short, int, long, float or double. Repeatable.")
  private List<String> assignments = new ArrayList<>();

  @Option(
      names = "--remove-property",
      paramLabel = "NAME",
      description = "Remove a JMS property. Repeatable.")
  private List<String> removed = new ArrayList<>();

  @Option(names = "--body", paramLabel = "TEXT", description = "Replace the body with this text.")
  private Optional<String> bodyText = Optional.empty();

  @Option(
      names = "--body-file",
      paramLabel = "FILE",
      description = "Replace the body with this file, such as one from 'levee browse --save-body'.")
  private Optional<Path> bodyFile = Optional.empty();

  /** A type is empty if the property keeps its own. */
  private final List<Property> properties = new ArrayList<>();

  private final List<MessageDiff> diffs = new ArrayList<>();
  private Optional<Bytes> body = Optional.empty();
  private int shown;

  boolean isGiven() {
    return !assignments.isEmpty() || !removed.isEmpty() || replacesBody();
  }

  boolean replacesBody() {
    return bodyText.isPresent() || bodyFile.isPresent();
  }

  /** Checks the options, and reads the file once, so that the edit writes what its plan showed. */
  void prepare(CommandSpec spec, boolean running) throws IOException {
    if (bodyText.isPresent() && bodyFile.isPresent()) {
      throw new ParameterException(spec.commandLine(), "Specify --body or --body-file, not both");
    }
    try {
      assignments.forEach(each -> properties.add(parse(each)));
      var _ =
          Corrections.of(
              new Correction(typed(Map.of()), removed, Optional.empty(), Form.JMS_BYTES));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    body =
        bodyFile.isPresent()
            ? Optional.of(Bytes.wrap(Files.readAllBytes(bodyFile.get())))
            : bodyText.map(Bytes::utf8);
    if (running
        && new Correction(properties, removed, body, Form.JMS_BYTES).bytes() > MAX_ONLINE_BYTES) {
      throw new IOException(
          "A running store takes a correction of at most 4 MB. Stop it and run the command again, or export the message, edit the file, and use 'levee resend'.");
    }
  }

  private static Property parse(String assignment) {
    String[] sides = assignment.split("=", 2);
    int colon = sides[0].lastIndexOf(':');
    String type = colon < 0 ? "" : sides[0].substring(colon + 1);
    if (sides.length < 2 || (colon >= 0 && !Corrections.isType(type))) {
      throw new IllegalArgumentException(
          "--set-property needs NAME=VALUE, or NAME:TYPE=VALUE with a type such as string or int, not '"
              + assignment
              + "'");
    }
    return new Property(colon < 0 ? sides[0] : sides[0].substring(0, colon), type, sides[1]);
  }

  private List<Property> typed(Map<String, Object> present) {
    return properties.stream()
        .map(it ->
            it.type().isEmpty()
                ? new Property(
                    it.name(),
                    Corrections.typeOf(Objects.requireNonNullElse(present.get(it.name()), "")),
                    it.value())
                : it)
        .toList();
  }

  /** Plans the move of the corrected message, because a subscription selects by the new content. */
  Step plan(FoundMessage message, Action move) throws IOException {
    if (!(message.subject().orElse(null) instanceof Subject.Stored
        || message.delay().orElse(null) instanceof Subject.Retry)) {
      return new Leave("delayed, so it cannot be corrected; use 'levee run-now' first");
    }
    Correction correction;
    FoundMessage corrected;
    try {
      correction = correction(message);
      corrected = apply(correction, message);
    } catch (IllegalArgumentException e) {
      return new Leave("cannot be corrected: " + e.getMessage().replaceFirst("\\.$", ""));
    }
    Optional<MessageDiff> diff =
        shown < MAX_SHOWN ? Optional.of(MessageDiff.of(message, corrected)) : Optional.empty();
    Step step = move.plan(corrected);
    if (!(step instanceof Change change)) {
      return step;
    }
    if (change.operation().target().orElseThrow().kind() == Destination.Kind.DEAD_LETTER_CHANNEL
        || (message.jms().isPresent() && change.offline().isEmpty())) {
      return new Leave("cannot be corrected in a dead-letter channel; move it to a queue first");
    }
    shown += diff.filter(diffs::add).isPresent() ? 1 : 0;
    return new Change(
        change.operation().correcting(correction),
        change.bytes()
            + correction.bytes()
            + (change.offline().isPresent()
                ? corrected.content().map(RawBody::size).orElse(0L)
                : 0),
        change.offline(),
        change.recipient());
  }

  /** The changes that were planned since the last call, as far as they are among the first. */
  List<MessageDiff> takeDiffs() {
    List<MessageDiff> taken = List.copyOf(diffs);
    diffs.clear();
    return taken;
  }

  private Correction correction(FoundMessage message) throws IOException {
    if (message.jms().isEmpty()) {
      if (!properties.isEmpty() || !removed.isEmpty()) {
        throw new IllegalArgumentException("only a JMS message has properties");
      }
      return new Correction(List.of(), List.of(), body, Form.APPLICATION);
    }
    boolean text = body.isPresent() && isText(message);
    return new Correction(
        typed(MessageDiff.properties(message.jms().get())),
        removed,
        text ? body.map(Corrector::asText) : body,
        text ? Form.JMS_TEXT : Form.JMS_BYTES);
  }

  /** A message keeps its type, because its consumer casts it. */
  private static boolean isText(FoundMessage message) throws IOException {
    return switch (message.bodyType()) {
      case TEXT, NONE -> true;
      case BYTES ->
          AmqpEncoding.body(message.jms().orElseThrow().join())
              .filter(sections -> AMQP_TEXT.matcher(sections.toHex()).lookingAt())
              .isPresent();
      default ->
          throw new IllegalArgumentException(
              "only a text or bytes body can be replaced; export it, edit the file, and use 'levee resend'");
    };
  }

  /** Drops the byte order mark that some editors write. */
  private static Bytes asText(Bytes file) {
    String text = file.toUtf8();
    if (!Bytes.utf8(text).equals(file)) {
      throw new IllegalArgumentException("a text message needs a body in UTF-8");
    }
    return text.startsWith("\uFEFF") ? Bytes.utf8(text.substring(1)) : file;
  }

  private static FoundMessage apply(Correction correction, FoundMessage message)
      throws IOException {
    if (message.jms().isEmpty()) {
      return message.withContent(RawBody.of(correction.body().orElseThrow()), Optional.empty());
    }
    ActiveMQMessage corrected =
        (ActiveMQMessage) Corrections.of(correction).applyTo(message.jms().get().join());
    corrected.beforeMarshall(null);
    return message.withContent(message.body(), Optional.of(JmsMessage.split(corrected)));
  }
}
