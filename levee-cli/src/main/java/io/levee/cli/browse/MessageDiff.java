package io.levee.cli.browse;

import io.levee.activemq.schema.Corrections;
import io.levee.cli.message.FoundMessage;
import io.levee.cli.message.JmsMessage;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;

/**
 * How a correction changes a message, as {@code levee browse} would show it before and after.
 *
 * @param position in the source
 */
public record MessageDiff(String position, String id, List<Field> changes) {

  /** A value is null where the message lacks it. */
  public record Field(String name, Object before, Object after) {}

  private static final int BODY_CHARS = 2_000;

  public static MessageDiff of(FoundMessage before, FoundMessage after) throws IOException {
    Map<String, Object> old = shown(before);
    Map<String, Object> now = shown(after);
    Set<String> names = new LinkedHashSet<>(old.keySet());
    names.addAll(now.keySet());
    return new MessageDiff(
        before.position().toString(),
        before.id().orElse(null),
        names.stream()
            .map(name -> new Field(name, old.get(name), now.get(name)))
            .filter(field -> !Objects.equals(field.before(), field.after()))
            .toList());
  }

  /** The properties of a JMS message. */
  public static Map<String, Object> properties(JmsMessage message) {
    return MessageView.properties(message.headers());
  }

  private static Map<String, Object> shown(FoundMessage message) throws IOException {
    MessageView view = MessageView.of(message, BODY_CHARS, false);
    Map<String, Object> shown = new LinkedHashMap<>(Map.of("type", view.type()));
    if (view.headers() != null) {
      shown.putAll(view.headers());
      view.properties().forEach((name, value) -> shown.put("property " + name, value));
    }
    if (view.body() != null) {
      shown.put("body", view.body());
      if (view.body().truncated()) { // the change may be in the part that is not shown
        CheckedInputStream whole = new CheckedInputStream(message.openBody(), new CRC32());
        try (whole) {
          shown.put("body bytes", whole.transferTo(OutputStream.nullOutputStream()));
        }
        shown.put("body CRC-32", Long.toHexString(whole.getChecksum().getValue()));
      }
    }
    return shown;
  }

  /** The caller escapes them. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(
        position + (id == null ? "" : "  " + id) + (changes.isEmpty() ? "  (no change)" : ""));
    for (Field field : changes) {
      boolean typed = field.name().startsWith("property ");
      lines.add("  - " + field.name() + ": " + text(field.before(), typed));
      lines.add("  + " + field.name() + ": " + text(field.after(), typed));
    }
    return lines;
  }

  private static String text(Object value, boolean typed) {
    return switch (value) {
      case null -> "(none)";
      case BodyView body ->
          body.value()
              + (body.format().equals("hex") ? " (hex)" : "")
              + (body.truncated() ? " (truncated)" : "");
      default -> typed ? value + " (" + Corrections.typeOf(value) + ")" : value.toString();
    };
  }
}
