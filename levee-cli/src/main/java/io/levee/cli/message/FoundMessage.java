package io.levee.cli.message;

import io.levee.leveldb.edit.Subject;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A message of any source.
 *
 * @param id its JMS message ID, or the identity that an application gave it
 * @param fields what the store knows about it, by name: texts, numbers, instants and {@link Bytes}
 * @param body its stored body
 * @param jms present if the broker stored it
 * @param stored present in a queue, JMS topic or dead-letter channel
 * @param heldBy the in-doubt branch that holds it
 * @param delay names its wait, if it is delayed or waits for a retry
 * @param subject names it in an edit; empty if a log topic has appended it
 */
public record FoundMessage(
    Bookmark position,
    Optional<String> id,
    Map<String, Object> fields,
    RawBody body,
    Optional<JmsMessage> jms,
    Optional<StoredMessage> stored,
    Optional<BranchId> heldBy,
    Optional<Subject> delay,
    Optional<Subject> subject) {

  /** The field that names the destination which a dead letter came from. */
  public static final String ORIGIN = "origin";

  static final String JOB_ID = "jobId";

  /** The only field of a stand-in for a damaged job. No {@link Search} chooses it. */
  private static final String UNREADABLE = "unreadable";

  /** The fields that can hold the time of arrival in the source. The first one counts. */
  static final List<String> ARRIVAL = List.of("deadLetteredAt", "storedAt", "scheduledAt");

  /** A message that is in no queue, JMS topic or dead-letter channel. */
  FoundMessage(
      Bookmark position,
      Optional<String> id,
      Map<String, Object> fields,
      RawBody body,
      Optional<JmsMessage> jms,
      Optional<Subject> delay,
      Optional<Subject> subject) {
    this(position, id, fields, body, jms, Optional.empty(), Optional.empty(), delay, subject);
  }

  /** A message that is in no source, such as one in a file. No edit can name it. */
  public static FoundMessage detached(
      Bookmark position, Map<String, Object> fields, RawBody body, Optional<JmsMessage> jms) {
    return new FoundMessage(
        position, idOf(jms), fields, body, jms, Optional.empty(), Optional.empty());
  }

  static FoundMessage unreadable(Bookmark position) {
    return detached(position, Map.of(UNREADABLE, true), RawBody.of(Bytes.EMPTY), Optional.empty());
  }

  boolean isUnreadable() {
    return fields.containsKey(UNREADABLE);
  }

  /** A message that is outside its queue or log topic until it is due. */
  static FoundMessage delayed(
      Bookmark position,
      Optional<String> id,
      Map<String, Object> fields,
      RawBody body,
      Optional<JmsMessage> jms,
      Subject delay) {
    return new FoundMessage(
        position, id, fields, body, jms, Optional.of(delay), Optional.of(delay));
  }

  /** The same waiting retry, whose deletion does nothing once the wait has ended. */
  FoundMessage removedOnlyWhileWaiting() {
    return new FoundMessage(position, id, fields, body, jms, stored, heldBy, delay, delay);
  }

  /** The same message in the same place, with other content. */
  public FoundMessage withContent(RawBody newBody, Optional<JmsMessage> newJms) {
    return new FoundMessage(position, id, fields, newBody, newJms, stored, heldBy, delay, subject);
  }

  /** The type of its body. What the broker did not store is bytes. */
  public BodyType bodyType() {
    return jms.map(message -> BodyType.of(message.headers())).orElse(BodyType.BYTES);
  }

  /** The body as it is stored; empty if a JMS message has none. */
  public Optional<RawBody> content() {
    return jms.map(JmsMessage::content).orElse(Optional.of(body));
  }

  /** Opens the body, decompressed and without OpenWire's framing. A missing body is empty. */
  public InputStream openBody() throws IOException {
    Optional<RawBody> content = content().filter(bytes -> bytes.size() > 0);
    boolean compressed = jms.filter(message -> message.headers().isCompressed()).isPresent();
    return content.isEmpty()
        ? InputStream.nullInputStream()
        : bodyType().open(content.get(), compressed);
  }

  /** An estimate of what the store writes to give a delayed message another place. */
  public long recordBytes() {
    return body.size() + (fields.get("header") instanceof Bytes header ? header.size() : 0);
  }

  static Optional<String> idOf(Optional<JmsMessage> jms) {
    return jms.map(message -> message.headers().getMessageId().toString());
  }
}
