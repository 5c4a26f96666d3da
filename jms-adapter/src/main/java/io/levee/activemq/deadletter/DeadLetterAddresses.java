package io.levee.activemq.deadletter;

import io.levee.activemq.access.StoreAccess;
import io.levee.activemq.destination.DeadLetterSends;
import io.levee.activemq.limit.InternalSend;
import io.levee.activemq.schema.MessageCopies;
import io.levee.activemq.schema.Origin;
import io.levee.activemq.schema.RawProperties;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.BaseDestination;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.policy.DeadLetterStrategy;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.transaction.Transaction;
import org.apache.activemq.util.BrokerSupport;
import org.apache.activemq.util.ByteSequence;

/**
 * Gives each copy of a message a dead letter of its own, and keeps the original if the strategy
 * wants one that the broker does not send. It runs below the plug-ins, which may discard on
 * purpose.
 *
 * <p>A strategy's audit drops every id that it has seen, and all brokers of a JVM share the default
 * strategy. So the audit stays on, and is shown a stand-in whose id is unique to the copy.
 */
public final class DeadLetterAddresses {

  /**
   * @param isRepeatable whether {@link RefusedDeadLetters} would try again unnoticed
   * @param transaction the open one that has sent the original, or null
   */
  record Attempt(
      Message original,
      Origin origin,
      Message standIn,
      MessageId auditId,
      boolean isRepeatable,
      Transaction transaction) {}

  private static final ProducerId AUDITED = new ProducerId("levee-dead-letter:0:0");
  private static final AtomicLong NUMBERS = new AtomicLong();

  /** The transaction of the connection on which a message has expired. */
  private static final ScopedValue<Transaction> EXPIRED_IN = ScopedValue.newInstance();

  private final Broker next;
  private final StoreAccess store;

  public DeadLetterAddresses(Broker next, StoreAccess store) {
    this.next = next;
    this.store = store;
  }

  /**
   * Runs the broker's {@code expiry} of a message, which ends in {@link #sendToDeadLetterQueue}.
   */
  public static void expire(ConnectionContext context, Runnable expiry) {
    Transaction transaction = context == null ? null : context.getTransaction();
    if (transaction != null) {
      ScopedValue.where(EXPIRED_IN, transaction).run(expiry);
    } else {
      expiry.run();
    }
  }

  /**
   * A message that arrives expired is not sent until its transaction commits, nor is its letter.
   * Returns that transaction, or null.
   */
  private static Transaction arrivingIn(MessageReference message, Subscription consumer) {
    Transaction transaction = EXPIRED_IN.isBound() ? EXPIRED_IN.get() : null;
    boolean arrives =
        transaction != null
            && consumer == null
            && message instanceof Message sent
            && transaction.getTransactionId().equals(sent.getTransactionId())
            && transaction.getState() < Transaction.PREPARED_STATE
            && !transaction.isCommitted();
    return arrives ? transaction : null;
  }

  public boolean sendToDeadLetterQueue(
      ConnectionContext context, MessageReference message, Subscription consumer, Throwable cause) {
    DeadLetterSends sends = DeadLetter.current().map(DeadLetter::sends).orElse(null);
    if (sends == null || !(message.getRegionDestination() instanceof BaseDestination source)) {
      return next.sendToDeadLetterQueue(context, message, consumer, cause);
    }
    Message original = message.getMessage();
    Origin origin = Origin.of(source.getActiveMQDestination(), consumer);
    Transaction transaction = arrivingIn(message, consumer);
    // The audit would not hear of a rollback, and drop the transaction's replay.
    boolean held = transaction != null || DeadLetters.isHeldCopy(message, consumer);
    MessageId auditId = auditId(original, origin, held);
    Message standIn = original.copy();
    standIn.setRegionDestination(source);
    standIn.setMessageId(auditId);
    if (!hasReadableProperties(standIn)) {
      standIn.clearProperties(); // the broker could not add its own
    }
    boolean isRepeatable =
        sends.isOpen()
            && origin.destination().isQueue()
            && original.isExpired()
            && !RefusedDeadLetters.isRetry(cause);
    Attempt attempt = new Attempt(original, origin, standIn, auditId, isRepeatable, transaction);
    try {
      // The broker's shared context bypasses all filters once an inactive destination was removed.
      ConnectionContext own = source.createConnectionContext();
      return InternalSend.because(
          new DeadLetter(message, consumer, sends, attempt),
          () ->
              next.sendToDeadLetterQueue(own, standIn, consumer, cause)
                  || (sends.isOpen() && sendAfterAll(attempt, source, consumer, cause)));
    } catch (Exception e) {
      sends.ended(e);
      return false;
    }
  }

  /** What no queue or subscription has held may be a resend, which the audit is there to drop. */
  private static MessageId auditId(Message message, Origin origin, boolean held) {
    MessageId id = message.getMessageId();
    ProducerId producer = new ProducerId(held ? AUDITED : id.getProducerId());
    if (!held) {
      producer.setConnectionId(producer.getConnectionId() + "@" + origin.destination());
    }
    MessageId audited =
        new MessageId(producer, held ? NUMBERS.incrementAndGet() : id.getProducerSequenceId());
    audited.setTextView(id.toString()); // for logs, plug-ins and custom strategies
    return audited;
  }

  /**
   * Finds out why the broker has sent nothing, and sends what it takes for a loop.
   *
   * @return false if the message is discarded on purpose
   * @throws IOException if the original must stay
   */
  private boolean sendAfterAll(
      Attempt attempt, BaseDestination source, Subscription consumer, Throwable cause)
      throws Exception {
    DeadLetterStrategy strategy = source.getDeadLetterStrategy();
    Message original = attempt.original();
    Message letter = attempt.standIn();
    letter.setMessageId(auditId(original, attempt.origin(), true));
    if (strategy == null || !strategy.isSendToDeadLetterQueue(letter)) {
      return false;
    }
    ActiveMQDestination target = strategy.getDeadLetterQueueFor(letter, consumer);
    boolean isThere = target.equals(original.getDestination());
    if (isThere && original.isExpired()) {
      return false; // the strategy's own expiration
    }
    if (!isThere || !target.isQueue()) {
      throw new IOException(target + " did not take " + original.getMessageId());
    }
    // What a consumer of the dead-letter queue rejects goes to its end.
    if (!RefusedDeadLetters.isRetry(cause)) {
      throw new RefusedDeadLetters.Postponed();
    }
    letter.setMessageId(attempt.auditId());
    BrokerSupport.resend(source.createConnectionContext(), letter, target);
    return true;
  }

  private static boolean hasReadableProperties(Message message) {
    try {
      message.getProperties();
      return true;
    } catch (IOException malformed) { // the dead letter keeps the bytes
      return false;
    }
  }

  /** Sends what the calling thread sends while it gives a message up. */
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    DeadLetter letter = DeadLetter.current().orElseThrow();
    Attempt attempt = letter.attempt();
    if (attempt == null || !attempt.auditId().equals(message.getMessageId())) {
      next.send(producer, message);
    } else if (address(message, attempt)) {
      producer.setConnectionContext(
          new DeadLetterSends.Context(
              producer.getConnectionContext(),
              letter.sends(),
              message.getDestination().isQueue() ? attempt.transaction() : null));
      next.send(producer, message);
    }
  }

  /** Returns false if the dead-letter queue has this very copy already. */
  private boolean address(Message letter, Attempt attempt) throws IOException {
    Message original = attempt.original();
    attempt.standIn().setMessageId(original.getMessageId()); // for the advisory
    letter.setMessageId(original.getMessageId().copy());
    keepPropertyBytes(letter, attempt);
    ActiveMQDestination target = letter.getDestination();
    letter.setDestination(original.getDestination());
    letter.setOriginalDestination(original.getOriginalDestination());
    letter.setTransactionId(original.getTransactionId());
    MessageCopies copies = new MessageCopies(store);
    if (target.equals(attempt.origin().destination())) {
      copies.move(letter, attempt.origin(), target);
      return true;
    }
    if (attempt.isRepeatable() && target.isQueue()) {
      copies.assumeNoneIn(target); // the store looks anyway, and refuses an id that is taken
    }
    return copies.deadLetter(letter, attempt.origin(), target);
  }

  /** The broker has encoded all properties again to add its own, which damages some text. */
  private static void keepPropertyBytes(Message letter, Attempt attempt) throws IOException {
    ByteSequence bytes = attempt.original().getMarshalledProperties();
    if (bytes == null) {
      return;
    }
    Map<String, Object> before = attempt.standIn().getProperties();
    Map<String, Object> after = letter.getProperties();
    letter.clearProperties();
    letter.setMarshalledProperties(bytes);
    for (Map.Entry<String, Object> property : after.entrySet()) {
      // Reading a text replaces its bytes by a string.
      String old = Objects.toString(before.get(property.getKey()), null);
      if (!Objects.equals(old, Objects.toString(property.getValue(), null))) {
        RawProperties.set(letter, property.getKey(), property.getValue());
      }
    }
    for (String name : before.keySet()) {
      if (!after.containsKey(name)) { // a plug-in has removed it
        RawProperties.set(letter, name, null);
      }
    }
  }
}
