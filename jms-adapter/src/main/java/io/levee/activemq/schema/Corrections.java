package io.levee.activemq.schema;

import io.levee.leveldb.edit.Correction;
import io.levee.leveldb.edit.Edit;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.activemq.command.Message;

/** Reads an operator's correction for a JMS message, in the command and in the broker alike. */
public final class Corrections {

  /** The types of properties, with their parsers. */
  private static final Map<String, Function<String, Object>> TYPES =
      Map.of(
          "string", text -> text,
          "boolean", Corrections::truth,
          "byte", Byte::valueOf,
          "short", Short::valueOf,
          "int", Integer::valueOf,
          "long", Long::valueOf,
          "float", Float::valueOf,
          "double", Double::valueOf);

  private Corrections() {}

  public static boolean isType(String name) {
    return TYPES.containsKey(name);
  }

  /** The name of the type of a property's value. It need not {@linkplain #isType be settable}. */
  public static String typeOf(Object value) {
    return value instanceof Integer
        ? "int"
        : value.getClass().getSimpleName().toLowerCase(Locale.ROOT);
  }

  /** Throws {@link IllegalArgumentException} if a value or a name does not fit. */
  public static MessageCorrection of(Correction correction) {
    Map<String, Object> set = new LinkedHashMap<>();
    correction.set().forEach(property -> set.put(property.name(), value(property)));
    return new MessageCorrection(
        set,
        Set.copyOf(correction.remove()),
        correction
            .body()
            .map(body ->
                correction.form() == Correction.Form.JMS_TEXT
                    ? new MessageCorrection.Text(body.toUtf8())
                    : new MessageCorrection.Binary(body)));
  }

  /** What an edit sends to its target in place of {@code original}. */
  public static Message apply(Edit edit, Message original) throws IOException {
    Optional<Correction> correction = edit.operation().correction();
    return correction.isPresent() ? of(correction.get()).applyTo(original) : original;
  }

  private static Object value(Correction.Property property) {
    String problem =
        "'%s' is not of the type %s, which the property %s has. To change the type, write %3$s:string=VALUE."
            .formatted(property.value(), property.type(), property.name());
    try {
      return Optional.ofNullable(TYPES.get(property.type()))
          .map(parser -> parser.apply(property.value()))
          .orElseThrow(() -> new IllegalArgumentException(problem));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(problem, e);
    }
  }

  private static Boolean truth(String text) {
    return text.matches("true|false") ? Boolean.valueOf(text) : null;
  }
}
