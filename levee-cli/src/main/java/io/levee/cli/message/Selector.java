package io.levee.cli.message;

import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.PlainText;
import jakarta.jms.InvalidSelectorException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.Message;
import org.apache.activemq.filter.BooleanExpression;
import org.apache.activemq.filter.NonCachedMessageEvaluationContext;
import org.apache.activemq.selector.SelectorParser;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A JMS selector, parsed and evaluated by ActiveMQ. */
public final class Selector {

  private static final Pattern LITERAL = Pattern.compile("'[^']*'");
  private static final Pattern ON_BODY = Pattern.compile("(?i)\\b(XPATH|XQUERY)\\b");

  private final BooleanExpression expression;

  private Selector(BooleanExpression expression) {
    this.expression = expression;
  }

  /** Reads a selector from the command line. */
  static final class Converter implements ITypeConverter<Selector> {
    @Override
    public Selector convert(String text) {
      // An unset shell variable must not select every message.
      if (text.isBlank()) {
        throw new TypeConversionException("the selector is empty");
      }
      if (needsBody(text)) {
        throw new TypeConversionException("XPATH and XQUERY selectors are not supported");
      }
      try {
        return parse(text);
      } catch (InvalidSelectorException e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        String reason = String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
        throw new TypeConversionException(
            PlainText.of("\"" + text + "\" is not a JMS selector: " + reason));
      }
    }
  }

  public static Selector parse(String text) throws InvalidSelectorException {
    return new Selector(SelectorParser.parse(text));
  }

  /** Whether the selector reads the body, which is not loaded here. */
  public static boolean needsBody(String text) {
    return ON_BODY.matcher(LITERAL.matcher(text).replaceAll("")).find();
  }

  public boolean matches(Message message) throws IOException {
    NonCachedMessageEvaluationContext context = new NonCachedMessageEvaluationContext();
    context.setMessageReference(message);
    try {
      return expression.matches(context);
    } catch (JMSException | RuntimeException e) {
      throw new IOException(
          PlainText.of(
              "the selector cannot be evaluated on %s: %s"
                  .formatted(Objects.toString(message.getMessageId(), "it"), e.getMessage())),
          e);
    }
  }

  /** The fields of a message that is not a JMS message stand in for its properties. */
  boolean matches(FoundMessage found) throws IOException {
    if (found.jms().isPresent()) {
      return matches(found.jms().get().headers());
    }
    ActiveMQMessage message = new ActiveMQMessage();
    for (Map.Entry<String, Object> field : found.fields().entrySet()) {
      message.setProperty(field.getKey(), property(field.getValue()));
    }
    message.setProperty("id", found.id().orElse(null));
    if (found.fields().get(FoundMessage.ORIGIN) instanceof Destination origin) {
      message.setOriginalDestination(new Address(origin.toString()));
    }
    return matches(message);
  }

  /** The value of {@code JMSDestination}. ActiveMQ would parse a name with a comma or a '?'. */
  @SuppressWarnings("serial") // never serialized
  private static final class Address extends ActiveMQQueue {
    private static final long serialVersionUID = 1;
    private final String text;

    Address(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  private static Object property(Object field) {
    if (field instanceof Instant instant) {
      return instant.toEpochMilli();
    }
    if (field instanceof Bytes bytes) {
      return bytes.toUtf8();
    }
    return field instanceof Number ? field : field.toString();
  }
}
