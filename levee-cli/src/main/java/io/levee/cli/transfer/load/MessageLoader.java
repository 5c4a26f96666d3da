package io.levee.cli.transfer.load;

import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.schema.PriorityBand;
import io.levee.cli.message.JmsMessage;
import io.levee.cli.message.RawBody;
import io.levee.cli.transfer.format.Address;
import io.levee.cli.transfer.format.Address.Kind;
import io.levee.cli.transfer.format.ContentDigest;
import io.levee.cli.transfer.format.Fields;
import io.levee.cli.transfer.format.JmsCodec;
import io.levee.cli.transfer.format.JmsFields;
import io.levee.cli.transfer.format.Totals.Unit;
import io.levee.cli.transfer.format.Value;
import io.levee.cli.transfer.load.SubscriptionLoader.Delivery;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.Bytes;
import io.levee.store.Content;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.StoreTransaction;
import io.levee.store.StoreTransaction.OnDuplicate;
import java.io.IOException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.activemq.command.ActiveMQMessage;

/** Stores the messages of queues, JMS topics and dead-letter channels. */
final class MessageLoader {

  private static final int MAX_REDELIVERIES = 1_000_000;
  private static final int OPERATION_BYTES = 128;

  private final LoadContext context;
  private final LevelDbMessageStore store;
  private final ImportBatch batch;
  private final DestinationLoader destinations;
  private final SubscriptionLoader subscriptions;
  private final IdConflicts conflicts;

  /** The queues whose delayed jobs the undo log covers. */
  private final Set<Destination> delaying = new HashSet<>();

  /** The identities in the open batch, which a lookup in the store would miss. */
  private final Set<MessageIdentity> uncommitted = new HashSet<>();

  MessageLoader(
      LoadContext context,
      DestinationLoader destinations,
      SubscriptionLoader subscriptions,
      IdConflicts conflicts) {
    this.conflicts = conflicts;
    this.context = context;
    this.store = context.store();
    this.batch = context.batch();
    this.destinations = destinations;
    this.subscriptions = subscriptions;
  }

  void message(Fields in) throws IOException {
    Destination destination = in.address(Kind.QUEUE, Kind.TOPIC).toDestination();
    destinations.openJms(destination);
    Consumer<Position> retry = retry(destination, in);
    JmsMessage jms = context.jms().read(in, JmsCodec.toJms(destination));
    ActiveMQMessage headers = jms.headers();
    PriorityBand band =
        in.flag("prioritized") ? PriorityBand.of(headers.getPriority()) : PriorityBand.DEFAULT;
    boolean taken = needsNewId(destination, identity(headers), () -> ContentDigest.of(jms));
    if (!taken && conflicts.holdsOtherCopy(destination, headers)) {
      JmsFields.renewId(headers, IdConflicts.idOfCopy(headers));
      taken = needsNewId(destination, identity(headers), () -> ContentDigest.of(jms));
      conflicts.countCopy(destination, identity(headers).orElseThrow());
    }
    if (taken) {
      context.jms().renewId(headers);
    }
    Optional<Delivery> delivery = subscriptions.before(destination, in, identity(headers), true);
    if (delivery.isPresent()) {
      if (delivery.get().asCopy()) {
        context.jms().renewId(headers);
      }
      batch.at(0);
      JmsMessage aligned = jms.aligned();
      Message message =
          new Message(
              context.codec().header(aligned),
              body(aligned.content().orElse(RawBody.of(Bytes.EMPTY))),
              identity(headers),
              Math.max(0, headers.getExpiration()),
              destination.kind() == Destination.Kind.QUEUE ? band.lane() : 0);
      enqueue(destination, message, delivery.get().then().andThen(retry));
    }
  }

  private static Optional<MessageIdentity> identity(ActiveMQMessage headers) {
    return Optional.of(JmsMessages.identity(headers.getMessageId()));
  }

  private boolean needsNewId(
      Destination destination, Optional<MessageIdentity> identity, IdConflicts.Digest content)
      throws IOException {
    if (identity.filter(uncommitted::contains).isPresent()) {
      batch.commit();
    }
    return identity.isPresent() && conflicts.needsNewId(destination, identity.get(), content);
  }

  void entry(Fields in) throws IOException {
    Destination destination = in.address(Kind.QUEUE, Kind.TOPIC).toDestination();
    destinations.open(destination, DestinationOptions.DEFAULT);
    int redeliveries = in.integer("redeliveryCount", 0, MAX_REDELIVERIES);
    Consumer<Position> retry = retry(destination, in);
    Message message = readAtStoredTime(destination, in);
    Optional<Delivery> delivery = subscriptions.before(destination, in, message.identity(), false);
    if (delivery.isPresent()) {
      enqueue(
          destination,
          delivery.get().asCopy() ? withoutIdentity(message) : message,
          delivery
              .get()
              .then()
              .andThen(retry)
              .andThen(position -> countRedeliveries(position, redeliveries)));
    }
  }

  /**
   * Reads a message, and sets the store's clock for it. A delay, an XA branch or a move can store a
   * message after its expiry, but an enqueue cannot. The clock then shows the last moment before.
   */
  private Message readAtStoredTime(Destination destination, Fields in) throws IOException {
    long storedAt = in.time("storedAt");
    Message message = readFor(destination, in);
    long expiration = message.expiresAtMillis();
    if (expiration <= 0 || storedAt < expiration || keepsExpired(destination)) {
      batch.at(storedAt);
      return message;
    }
    long before = Math.max(1, expiration - 1); // 0 would mean the real time
    batch.at(before);
    return message.expiringAt(before + 1);
  }

  private boolean keepsExpired(Destination destination) {
    return store.find(destination).orElseThrow().options().expiry()
        == DestinationOptions.Expiry.KEEP;
  }

  private Consumer<Position> retry(Destination destination, Fields in) {
    long atMillis = in.optional("retryAt").map(Value::dueTime).orElse(0L);
    if (atMillis <= 0) {
      return position -> {};
    }
    if (destination.kind() != Destination.Kind.QUEUE) {
      throw new IllegalArgumentException(
          "Only a queue's message can have \"retryAt\", and %s is not a queue. Remove the field."
              .formatted(destination));
    }
    return position -> store.delayedJobs().setRetryAt(position, atMillis);
  }

  void delayed(Fields in) throws IOException {
    Destination queue = in.address(Kind.QUEUE).toDestination();
    long dueAtMillis = in.required("dueAt").dueTime();
    destinations.open(queue, DestinationOptions.DEFAULT);
    if (delaying.add(queue)) {
      context.undo().beforeDelaying(queue);
    }
    Message job = readAtStoredTime(queue, in);
    if (isStored(queue, job)) {
      if (job.body() instanceof Content content) {
        store.discard(content);
      }
      context.totals().add(Unit.DUPLICATES);
    } else {
      add(
          job,
          transaction -> transaction.enqueueAt(queue, job, dueAtMillis),
          outcome -> context.totals().add(Unit.DELAYED_JOBS));
    }
  }

  /** The store makes a dead letter only from a message, so each one passes through its origin. */
  void deadLetter(Fields in) throws IOException {
    Destination channel = in.address(Kind.CHANNEL).toDestination();
    Destination origin =
        Address.parse(in.required("origin").text(), Kind.QUEUE, Kind.TOPIC).toDestination();
    String reason = Objects.requireNonNullElse(in.text("reason"), "");
    int redeliveries = in.integer("redeliveryCount", 0, MAX_REDELIVERIES);
    destinations.open(channel, DestinationOptions.DEFAULT);
    destinations.openOrigin(origin);
    batch.commit();
    batch.at(in.time("deadLetteredAt"));
    Message letter = readFor(channel, in);
    if (isStoredFrom(origin, channel, letter)) {
      context.totals().add(Unit.DUPLICATES);
      return;
    }
    Optional<MessageIdentity> identity =
        isStored(origin, letter) ? Optional.empty() : letter.identity();
    enqueue(
        origin,
        new Message(letter.header(), letter.body(), identity, 0, 0),
        position -> {
          countRedeliveries(position, redeliveries);
          batch.add(
              OPERATION_BYTES,
              transaction -> transaction.deadLetter(position, channel.name(), reason));
        });
    batch.commit();
  }

  /** The dead letters of two queues can share an identity, and are still two messages. */
  private boolean isStoredFrom(Destination origin, Destination channel, Message letter) {
    return letter
        .identity()
        .flatMap(identity -> store.locate(channel, identity))
        .filter(at ->
            store.deadLetters().list(channel.name(), at.sequence() - 1, 1).items().stream()
                .anyMatch(stored -> stored.origin().equals(origin)))
        .isPresent();
  }

  private boolean isStored(Destination destination, Message message) {
    return message
        .identity()
        .filter(identity ->
            store.locate(destination, identity).isPresent()
                || store.delayedJobs().reserves(destination, identity))
        .isPresent();
  }

  void retained(Fields in) throws IOException {
    Destination destination = in.address(Kind.QUEUE, Kind.TOPIC, Kind.CHANNEL).toDestination();
    destinations.open(destination, DestinationOptions.DEFAULT);
    Message message = read(in, new Message.Inline(LoadContext.value(in.body())));
    batch.commit();
    Optional<Message> existing = store.retained(destination);
    if (existing.isEmpty()) {
      context.undo().beforeRetaining(destination);
      batch.add(message.body().size(), transaction -> transaction.retain(destination, message));
    } else if (!existing.get().equals(message)) {
      throw new IllegalArgumentException(
          destination + " has another retained message, and an import replaces nothing.");
    }
    context.totals().add(existing.isEmpty() ? Unit.MESSAGES : Unit.DUPLICATES);
  }

  private Message readFor(Destination destination, Fields in) throws IOException {
    RawBody body = in.body();
    Message message = read(in, body(body));
    return needsNewId(
            destination, message.identity(), () -> conflicts.digest(message.header(), body))
        ? withoutIdentity(message)
        : message;
  }

  private static Message withoutIdentity(Message message) {
    return new Message(
        message.header(),
        message.body(),
        Optional.empty(),
        message.expiresAtMillis(),
        message.lane());
  }

  private static Message read(Fields in, Message.Body body) {
    Optional<MessageIdentity> identity =
        in.optional("producer")
            .map(producer ->
                new MessageIdentity(producer.bytes(), in.required("producerSequence").count()));
    return new Message(
        in.bytes("header"),
        body,
        identity,
        in.time("expiration"),
        in.integer("lane", 0, DestinationOptions.MAX_LANES - 1));
  }

  private Message.Body body(RawBody body) throws IOException {
    if (body.size() <= RawBody.INLINE_BYTES) {
      return new Message.Inline(Bytes.wrap(body.readAll()));
    }
    batch.commit(); // a streamed body cannot be retried with a refused batch
    return body.copyInto(store);
  }

  private void enqueue(Destination destination, Message message, Consumer<Position> then)
      throws IOException {
    add(
        message,
        transaction -> transaction.enqueue(destination, message, OnDuplicate.KEEP_STORED),
        outcome -> then.accept(outcome.position().orElseThrow()));
  }

  /** {@code then} is not called for a duplicate. */
  private void add(Message message, Consumer<StoreTransaction> work, Consumer<Receipt.Outcome> then)
      throws IOException {
    message.identity().ifPresent(uncommitted::add);
    batch.add(
        message.header().size() + message.body().size(),
        work,
        outcome -> {
          message.identity().ifPresent(uncommitted::remove);
          boolean stored = outcome.status() == Receipt.Status.APPLIED;
          context.totals().add(stored ? Unit.MESSAGES : Unit.DUPLICATES);
          if (stored) {
            then.accept(outcome);
          }
        });
    if (message.body() instanceof Content) {
      batch.commit();
    }
  }

  private void countRedeliveries(Position position, int count) {
    for (int left = count; left > 0; left -= 1_000) {
      int times = Math.min(left, 1_000);
      batch.add(
          (long) OPERATION_BYTES * times,
          transaction -> {
            for (int i = 0; i < times; i++) {
              transaction.recordRedelivery(position);
            }
          });
    }
  }
}
