package io.levee.cli.message;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A message of any source.
 *
 * @param id its JMS message ID, or the identity that an application gave it
 * @param fields what the store knows about it, by name: texts, numbers, instants and {@link Bytes}
 * @param body its stored body
 * @param jms present if the broker stored it
 * @param stored present in a queue, JMS topic or dead-letter channel
 * @param heldBy the in-doubt branch that holds it
 * @param removal removes it from its source; empty in a log topic
 */
public record FoundMessage(
    Bookmark position,
    Optional<String> id,
    Map<String, Object> fields,
    RawBody body,
    Optional<JmsMessage> jms,
    Optional<StoredMessage> stored,
    Optional<BranchId> heldBy,
    Optional<Consumer<StoreTransaction>> removal) {

  /** The field that names the destination which a dead letter came from. */
  public static final String ORIGIN = "origin";

  static final String JOB_ID = "jobId";

  static Optional<String> idOf(Optional<JmsMessage> jms) {
    return jms.map(message -> message.headers().getMessageId().toString());
  }
}
