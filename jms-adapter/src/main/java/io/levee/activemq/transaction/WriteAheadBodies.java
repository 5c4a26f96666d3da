package io.levee.activemq.transaction;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.schema.JmsMessages;
import io.levee.store.Bytes;
import io.levee.store.Content;
import io.levee.store.Message;
import io.levee.store.Message.Body;
import io.levee.store.Message.Inline;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import org.apache.activemq.command.MessageId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages that one transaction sends. Once they outgrow a batch, their bodies are written to
 * the store ahead of the commit, which then only has to publish them. The store reclaims such
 * bodies by itself after a crash. Not thread-safe.
 */
final class WriteAheadBodies {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  static final int BATCH_BYTES = 2 << 20;

  /** A header of at least this fraction of its body is written ahead with it. */
  private static final long BODY_PER_HEADER_BYTE = 64;

  private final MessageStore store;
  private final long maxBodyBytes;
  private final LongAdder totalUnwrittenBytes; // of all transactions
  private final List<Message> messages = new ArrayList<>(1);
  private final List<MessageId> unwritten = new ArrayList<>(1);
  private long unwrittenBytes;
  private Bytes lastProducer = Bytes.EMPTY;

  WriteAheadBodies(MessageStore store, long maxBodyBytes, LongAdder totalUnwrittenBytes) {
    this.totalUnwrittenBytes = totalUnwrittenBytes;
    this.store = store;
    this.maxBodyBytes = maxBodyBytes;
  }

  /** Adds a message. If the store refuses a batch, only this message is dropped. */
  void add(MessageId id, Message message) {
    if (unwrittenBytes > 0 && unwrittenBytes + heapBytes(message) > BATCH_BYTES) {
      try {
        writeBatch();
      } catch (StoreException e) {
        discard(List.of(message));
        throw e;
      }
    }
    messages.add(message);
    unwritten.add(id);
    unwrittenBytes += heapBytes(message);
    totalUnwrittenBytes.add(heapBytes(message));
  }

  private void writeBatch() {
    int written = messages.size() - unwritten.size();
    List<Message> batch = new ArrayList<>();
    List<Bytes> bodies = new ArrayList<>();
    for (MessageId id : unwritten) {
      Message message = withSmallHeader(id, messages.get(written + batch.size()));
      batch.add(message);
      if (message.body() instanceof Inline inline) {
        bodies.add(inline.bytes());
      }
    }
    Iterator<Content> contents = store.writeContents(bodies).iterator();
    for (Message message : batch) {
      Body body = message.body() instanceof Inline ? contents.next() : message.body();
      messages.set(
          written++,
          new Message(
              message.header(),
              body,
              message.identity().map(this::withSharedProducer),
              message.expiresAtMillis(),
              message.lane()));
    }
    endBatch();
  }

  private void endBatch() {
    totalUnwrittenBytes.add(-unwrittenBytes);
    unwrittenBytes = 0;
    unwritten.clear();
  }

  private MessageIdentity withSharedProducer(MessageIdentity identity) {
    if (!identity.producer().equals(lastProducer)) {
      lastProducer = identity.producer();
    }
    return new MessageIdentity(lastProducer, identity.sequence());
  }

  private Message withSmallHeader(MessageId id, Message message) {
    return message.body() instanceof Inline
            && message.header().size() * BODY_PER_HEADER_BYTE >= message.body().size()
            && heapBytes(message) <= maxBodyBytes
        ? JmsMessages.withHeaderInBody(id, message)
        : message;
  }

  int size() {
    return messages.size();
  }

  /** Returns the message at {@code index} in the form that the commit must enqueue. */
  Message get(int index) {
    return messages.get(index);
  }

  /** The header and body bytes that the commit still has to write for the messages in a range. */
  long heapBytes(int from, int to) {
    long bytes = 0;
    for (int index = from; index < to; index++) {
      bytes += heapBytes(messages.get(index));
    }
    return bytes;
  }

  /** Frees a range of messages that the store has taken. */
  void release(int from, int to) {
    Collections.fill(messages.subList(from, to), null);
  }

  private static long heapBytes(Message message) {
    return message.header().size() + (message.body() instanceof Inline ? message.body().size() : 0);
  }

  /** Forgets the messages, which the store has taken. */
  void clear() {
    messages.clear();
    endBatch();
  }

  /** Deletes the bodies that are in the store. Never fails, so that a rollback always completes. */
  void discard() {
    discard(messages);
    clear();
  }

  /** Deletes the body of one message that the commit leaves out. */
  void discard(int index) {
    discard(List.of(messages.get(index)));
  }

  private void discard(List<Message> unwanted) {
    List<Content> bodies =
        unwanted.stream()
            .filter(Objects::nonNull)
            .map(Message::body)
            .filter(Content.class::isInstance)
            .map(Content.class::cast)
            .toList();
    discard(store, bodies);
  }

  /** Logs a failure and does not throw it. */
  static void discard(MessageStore store, List<Content> bodies) {
    try {
      store.discardAll(bodies);
    } catch (StoreException e) {
      LOG.warn(
          "Cannot delete {} uncommitted message bodies; the next start reclaims them: {}",
          bodies.size(),
          e.getMessage());
    }
  }
}
