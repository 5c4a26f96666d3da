package io.levee.shell;

import io.levee.store.Bytes;
import io.levee.store.Item;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.DeliveryHandler;
import io.levee.store.topic.Settlement;
import io.levee.store.topic.TopicMessage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The handler of a declared consumer: writes each message as one record. A tombstone removes the
 * record, if the topic and the consumer use the same key field.
 *
 * @param declared the consumer
 * @param rules the topic's current rules
 * @param whenStopped receives the consumer with the reason, if it stops by itself
 */
record Ingestion(
    DeclaredConsumer declared, Supplier<TopicRules> rules, Consumer<DeclaredConsumer> whenStopped)
    implements DeliveryHandler {

  @Override
  public Settlement handle(Delivery delivery, StoreTransaction transaction) {
    TopicMessage message = delivery.message().message();
    if (!message.isTombstone()) {
      Item item = declared.record(message.value());
      transaction.put(declared.collection(), item.key(), item.value());
    } else if (rules.get().compactOn().equals(declared.identity())) {
      Bytes record = DeclaredConsumer.key(declared.identity(), Json.shown(message.key().get()));
      transaction.delete(declared.collection(), record);
    }
    return Settlement.ACKNOWLEDGE;
  }

  @Override
  public Settlement failed(Delivery delivery, RuntimeException cause) {
    boolean lapsed = isRefusal(cause, Code.DELIVERY_LAPSED); // another member has it now
    if (lapsed || (declared.quarantine() && isOfTheMessage(cause))) {
      return Settlement.RETRY;
    }
    throw cause;
  }

  private static boolean isRefusal(RuntimeException e, Code code) {
    return e instanceof StoreException refusal && refusal.code() == code;
  }

  /** Whether the message caused the failure. A dropped collection is not its fault. */
  private static boolean isOfTheMessage(RuntimeException e) {
    return !(e instanceof StoreException)
        || isRefusal(e, Code.VALUE_TOO_LARGE)
        || isRefusal(e, Code.NAME_TOO_LONG);
  }

  /** Skipping the message would silently leave a record out of the collection. */
  @Override
  public void unreadable(StoreException damage) {
    throw damage;
  }

  /** A consumer that a full disk has stopped resumes when the shell is next opened. */
  @Override
  public void ended(Throwable reason) {
    if (!(reason instanceof StoreException e && e.category() == Category.RETRY)) {
      whenStopped.accept(declared.stoppedBecause(ErrorText.of(reason)));
    }
  }
}
