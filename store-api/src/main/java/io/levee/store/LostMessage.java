package io.levee.store;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * One line of a repair's list of losses: a lost message, item or XA operation, or a range that may
 * contain some.
 *
 * @param kind what the destination is
 * @param destination the name of its {@link RepairReport.Entry}; empty if all of its records are
 *     lost
 * @param lane the lane in a queue, JMS topic or dead-letter channel; empty for any lane
 * @param sequence the sequence number, or the first of the range; empty for items and retained
 *     messages
 * @param lastSequence the last sequence number of the range, inclusive; empty for a single message
 *     or an open-ended range
 * @param position the position of a single message, or the key of an item in hexadecimal. For a
 *     delayed message or job it is {@code dueAtMillis/sequence}
 * @param messageId the JMS message id, or the identity that an application gave the message
 * @param certain true for one message that is known to be lost; false for a range, whose messages
 *     may also have been consumed before the damage
 * @param reason what was found, for people
 */
public record LostMessage(
    RepairReport.Kind kind,
    Optional<String> destination,
    OptionalInt lane,
    OptionalLong sequence,
    OptionalLong lastSequence,
    Optional<String> position,
    Optional<String> messageId,
    boolean certain,
    String reason) {

  public LostMessage {
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(destination, "destination");
    Objects.requireNonNull(lane, "lane");
    Objects.requireNonNull(sequence, "sequence");
    Objects.requireNonNull(lastSequence, "lastSequence");
    Objects.requireNonNull(position, "position");
    Objects.requireNonNull(messageId, "messageId");
    Objects.requireNonNull(reason, "reason");
  }

  /** Returns the fields of its JSON form. Only a range has {@code lastSequence}. */
  public Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("kind", kind.name());
    fields.put("destination", destination.orElse(null));
    fields.put("lane", lane.isPresent() ? lane.getAsInt() : null);
    fields.put("sequence", sequence.isPresent() ? sequence.getAsLong() : null);
    if (!certain) {
      fields.put("lastSequence", lastSequence.isPresent() ? lastSequence.getAsLong() : null);
    }
    fields.put("position", position.orElse(null));
    fields.put("messageId", messageId.orElse(null));
    fields.put("certain", certain);
    fields.put("reason", reason);
    return fields;
  }
}
