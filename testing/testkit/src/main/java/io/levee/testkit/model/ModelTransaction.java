package io.levee.testkit.model;

import io.levee.store.BranchOperation.Kind;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.Item;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.QueueDelivery;
import io.levee.store.Receipt;
import io.levee.store.Receipt.Outcome;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Appended;
import io.levee.store.topic.DelayedAppend;
import io.levee.store.topic.DelayedMessage;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.Seek;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicPage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;

/** The operations of one transaction of the model, kept until its commit. Not thread-safe. */
final class ModelTransaction implements StoreTransaction {

  private static final int MAX_REASON_CHARACTERS = 1024;

  /** What an operation does when it is committed, and what is promised when it is prepared. */
  record Operation(Function<ModelCommit, Outcome> apply, Consumer<ModelPrepare> promise) {}

  private final ModelStore model;
  private final List<Operation> operations = new ArrayList<>();
  private final List<Consumer<Receipt>> actions = new ArrayList<>();
  private final ModelReads reads;
  private final Set<List<Object>> settled = new HashSet<>();
  private final Set<List<Object>> acknowledged = new HashSet<>();
  private final Set<ModelLease> leases = new HashSet<>();
  private final Set<ModelLease> replaced = new HashSet<>();
  private long bytes;
  private boolean committed;
  private boolean rolledBack;

  ModelTransaction(ModelStore model) {
    this.model = model;
    this.reads = new ModelReads(model);
  }

  @Override
  public void enqueue(Destination destination, Message message, OnDuplicate onDuplicate) {
    Objects.requireNonNull(destination, "destination");
    Objects.requireNonNull(message, "message");
    Objects.requireNonNull(onDuplicate, "onDuplicate");
    count(message.header().size() + message.body().size());
    add(
        commit -> commit.enqueue(destination, message, onDuplicate, Long.MIN_VALUE),
        prepare -> prepare.enqueue(destination, message, onDuplicate, Long.MIN_VALUE));
  }

  @Override
  public void enqueueFailed(
      Destination queue, Message message, int redeliveries, long retryAtMillis) {
    throw new UnsupportedOperationException("The model has no enqueueFailed()");
  }

  @Override
  public void enqueueDeadLetter(
      Destination origin, Message message, int redeliveries, String channel, String reason) {
    throw new UnsupportedOperationException("The model has no enqueueDeadLetter()");
  }

  @Override
  public void remove(Destination queue, MessageIdentity identity) {
    throw new UnsupportedOperationException("The model has no remove()");
  }

  @Override
  public void consumeJob(Destination queue, DelayedJob.Key job) {
    throw new UnsupportedOperationException("The model has no consumeJob()");
  }

  @Override
  public void enqueueAt(Destination queue, Message message, long dueAtMillis) {
    requireNotNegative("dueAtMillis", dueAtMillis);
    delay(queue, message, now -> dueAtMillis);
  }

  @Override
  public void enqueueAfter(Destination queue, Message message, long delayMillis) {
    requireNotNegative("delayMillis", delayMillis);
    delay(queue, message, now -> ModelCommit.after(now, delayMillis));
  }

  /** {@code due} maps the time of the commit or prepare to the due time. */
  private void delay(Destination queue, Message message, LongUnaryOperator due) {
    boolean isQueue = queue.kind() == Destination.Kind.QUEUE;
    count(message.header().size() + message.body().size());
    add(
        commit -> {
          ModelCommit.refuseUnless(isQueue, StoreException.Code.WRONG_KIND, queue);
          return commit.enqueue(
              queue, message, OnDuplicate.REFUSE, due.applyAsLong(commit.nowMillis()));
        },
        prepare -> {
          ModelCommit.refuseUnless(isQueue, StoreException.Code.WRONG_KIND, queue);
          prepare.enqueue(queue, message, OnDuplicate.REFUSE, due.applyAsLong(prepare.nowMillis()));
        });
  }

  private static void requireNotNegative(String name, long millis) {
    if (millis < 0) {
      throw new IllegalArgumentException(name + " must be 0 or more, not " + millis);
    }
  }

  @Override
  public void cancelDelayed(Destination queue, MessageIdentity identity) {
    Objects.requireNonNull(queue, "queue");
    Objects.requireNonNull(identity, "identity");
    add(
        commit -> commit.cancelDelayed(queue, identity),
        prepare -> prepare.refuse("cancelDelayed"));
  }

  @Override
  public void cancelJob(Destination queue, DelayedJob.Key job) {
    Objects.requireNonNull(queue, "queue");
    Objects.requireNonNull(job, "job");
    add(commit -> commit.cancelJob(queue, job), prepare -> prepare.refuse("cancelJob"));
  }

  @Override
  public void runJobNow(Destination queue, DelayedJob.Key job) {
    Objects.requireNonNull(queue, "queue");
    Objects.requireNonNull(job, "job");
    add(commit -> commit.runJobNow(queue, job), prepare -> prepare.refuse("runJobNow"));
  }

  @Override
  public void moveJob(Destination queue, DelayedJob.Key job, Destination target) {
    Objects.requireNonNull(queue, "queue");
    Objects.requireNonNull(job, "job");
    Objects.requireNonNull(target, "target");
    add(commit -> commit.moveJob(queue, job, target), prepare -> prepare.refuse("moveJob"));
  }

  @Override
  public void cancelRetry(Position position) {
    Objects.requireNonNull(position, "position");
    add(commit -> commit.cancelRetry(position), prepare -> prepare.refuse("cancelRetry"));
  }

  @Override
  public void retryNow(Position position) {
    Objects.requireNonNull(position, "position");
    add(commit -> commit.retryNow(position), prepare -> prepare.refuse("retryNow"));
  }

  @Override
  public void appendNow(DelayedAppend delayed) {
    Objects.requireNonNull(delayed, "delayed");
    add(commit -> commit.appendNow(delayed), prepare -> prepare.refuse("appendNow"));
  }

  /** Stores when a message is available again, and how many of its runs have not finished. */
  void setRetry(Position position, long delayMillis, int unfinishedRuns) {
    add(
        commit -> commit.setRetry(position, delayMillis, unfinishedRuns),
        prepare -> prepare.refuse("setRetry"));
  }

  /** Stores that a handler starts with a delivery, which must be valid. */
  void setUnfinishedRuns(ModelLease lease, int runs) {
    add(
        commit -> {
          commit.requireLeased(lease.position(), lease.isValidIn(model));
          return commit.setRetry(lease.position(), 0, runs);
        },
        prepare -> prepare.refuse("setUnfinishedRuns"));
  }

  @Override
  public void acknowledge(Position position) {
    Objects.requireNonNull(position, "position");
    add(
        commit -> commit.acknowledge(position),
        prepare ->
            prepare.hold(
                Kind.ACKNOWLEDGE, position, Optional.empty(), c -> c.acknowledgeHeld(position)));
  }

  @Override
  public void consume(Position position) {
    Objects.requireNonNull(position, "position");
    add(commit -> commit.consume(position), prepare -> prepare.consume(position));
    replaceRemoval(position);
  }

  @Override
  public void acknowledge(QueueDelivery delivery) {
    checkOpen();
    ModelLease lease = ModelLease.of(delivery);
    Position position = lease.position();
    if (leases.add(lease)) {
      add(
          commit -> {
            commit.requireLeased(position, lease.isValidIn(model));
            return replaced.contains(lease)
                ? new Outcome(Receipt.Status.APPLIED, Optional.of(position))
                : commit.acknowledge(position);
          },
          prepare -> {
            prepare.requireLeased(position, lease.isValidIn(model));
            if (!replaced.contains(lease)) {
              prepare.consume(position);
            }
          });
    }
  }

  private void replaceRemoval(Position position) {
    leases.stream().filter(lease -> lease.position().equals(position)).forEach(replaced::add);
  }

  @Override
  public void move(Position position, Destination target) {
    Objects.requireNonNull(target, "target");
    add(
        commit -> commit.move(position, target),
        prepare -> {
          prepare.checkTarget(target);
          prepare.hold(Kind.MOVE, position, Optional.of(target), c -> c.moveHeld(position, target));
        });
    replaceRemoval(position);
  }

  @Override
  public void deadLetter(Position position, String channel, String reason) {
    if (reason.length() > MAX_REASON_CHARACTERS) {
      throw new IllegalArgumentException(
          "The reason must be at most %d characters long, not %d"
              .formatted(MAX_REASON_CHARACTERS, reason.length()));
    }
    Destination target = Destination.deadLetterChannel(channel);
    add(
        commit -> commit.deadLetter(position, channel, reason),
        prepare -> {
          prepare.checkChannel(target);
          prepare.hold(
              Kind.DEAD_LETTER,
              position,
              Optional.of(target),
              c -> c.deadLetterHeld(position, channel, reason));
        });
    replaceRemoval(position);
  }

  @Override
  public void restore(Position position, Optional<Destination> target) {
    add(commit -> commit.restore(position, target), prepare -> prepare.restore(position, target));
    replaceRemoval(position);
  }

  @Override
  public void recordRedelivery(Position position) {
    add(commit -> commit.recordRedelivery(position), prepare -> prepare.refuse("recordRedelivery"));
  }

  @Override
  public void updateHeader(Position position, Bytes header) {
    Objects.requireNonNull(header, "header");
    add(commit -> commit.updateHeader(position, header), prepare -> prepare.refuse("updateHeader"));
  }

  @Override
  public void retain(Destination destination, Message message) {
    add(commit -> commit.retain(destination, message), prepare -> prepare.refuse("retain"));
  }

  @Override
  public void remember(MessageIdentity identity) {
    add(commit -> commit.remember(identity), prepare -> prepare.refuse("remember"));
  }

  @Override
  public void clearRetained(Destination destination) {
    add(commit -> commit.clearRetained(destination), prepare -> prepare.refuse("clearRetained"));
  }

  @Override
  public void settle(Destination topic, Bytes subscription, long sequence) {
    add(
        commit -> commit.settle(topic, subscription, sequence),
        prepare -> prepare.settle(topic, subscription, sequence));
  }

  @Override
  public void put(String collection, Bytes key, Bytes value) {
    Item item = new Item(key, value);
    count(key.size() + (long) value.size());
    add(commit -> commit.put(collection, item), prepare -> prepare.put(collection, item));
    reads.written(collection, key, Optional.of(value));
  }

  @Override
  public void delete(String collection, Bytes key) {
    Item item = new Item(key, Bytes.EMPTY);
    add(
        commit -> commit.delete(collection, item.key()),
        prepare -> prepare.delete(collection, key));
    reads.written(collection, key, Optional.empty());
  }

  @Override
  public Optional<Bytes> get(String collection, Bytes key) {
    checkOpen();
    return reads.get(collection, new Item(key, Bytes.EMPTY).key());
  }

  @Override
  public Appended append(String topic, List<TopicMessage> messages) {
    if (messages.isEmpty()) {
      throw new IllegalArgumentException("messages must not be empty");
    }
    count(messages.stream().mapToLong(TopicMessage::size).sum());
    ModelAppend appended = new ModelAppend();
    add(
        commit -> commit.append(topic, List.copyOf(messages), appended),
        prepare -> prepare.append(topic, List.copyOf(messages), appended));
    return appended;
  }

  @Override
  public DelayedAppend appendAt(String topic, TopicMessage message, long dueAtMillis) {
    DelayedAppend append = new DelayedAppend(topic, dueAtMillis, ModelStore.takeNumber());
    DelayedMessage delayed = new DelayedMessage(append, message);
    count(message.size());
    add(commit -> commit.delay(delayed), prepare -> prepare.delay(delayed));
    return append;
  }

  @Override
  public void cancel(DelayedAppend delayed) {
    Objects.requireNonNull(delayed, "delayed");
    add(commit -> commit.cancel(delayed), prepare -> prepare.cancel(delayed));
  }

  @Override
  public void expectLast(String topic, long position) {
    checkOpen();
    reads.expectLast(topic, position);
  }

  @Override
  public TopicPage read(String topic, String reader, int limit) {
    checkOpen();
    return reads.read(topic, ModelTopics.requireName(reader), limit);
  }

  @Override
  public void seek(String topic, String reader, Seek to) {
    checkOpen();
    reads.seek(topic, ModelTopics.requireName(reader), to);
  }

  @Override
  public int acknowledge(String topic, String group, List<Long> positions) {
    checkOpen();
    List<Delivery> inFlight =
        new ModelGroupView(model, topic, group)
            .inFlight(positions).stream().filter(each -> !isSettled(each)).toList();
    inFlight.forEach(this::acknowledge);
    return inFlight.size();
  }

  private boolean isSettled(Delivery delivery) {
    return settled.contains(settling(delivery));
  }

  private static List<Object> settling(Delivery delivery) {
    return List.of(delivery.topic(), delivery.group(), delivery.position());
  }

  @Override
  public void acknowledge(Delivery delivery) {
    checkOpen();
    settled.add(settling(delivery));
    if (!acknowledged.add(List.of(settling(delivery), delivery.groupId(), delivery.deliveries()))) {
      return;
    }
    ModelGroupView group = new ModelGroupView(model, delivery.topic(), delivery.group());
    add(
        commit -> commit.acknowledge(group, delivery),
        prepare -> prepare.acknowledge(group, delivery));
  }

  /** The model's disk is never full. */
  @Override
  public void useReserve() {
    checkOpen();
  }

  @Override
  public void useWholeReserve() {
    checkOpen();
  }

  @Override
  public int size() {
    return operations.size();
  }

  @Override
  public void beforeVisible(Consumer<Receipt> action) {
    checkOpen();
    actions.add(action);
  }

  @Override
  public Receipt commit(CommitDurability durability) {
    return model.await(commitAsync(durability));
  }

  @Override
  public CompletableFuture<Receipt> commitAsync(CommitDurability durability) {
    Objects.requireNonNull(durability, "durability");
    checkOpen();
    committed = true;
    return model.submitTransaction(
        reads.expectations().stream().map(ModelReads.Expectation::atCommit).toList(),
        operations.stream().map(Operation::apply).toList(),
        actions,
        durability);
  }

  @Override
  public void rollback() {
    if (!rolledBack) {
      checkOpen();
      rolledBack = true;
      leases.forEach(model.leases()::rolledBack);
    }
  }

  /** Ends the transaction; answers what is to be promised. */
  List<Operation> endForPrepare(ModelStore owner) {
    if (owner != model) {
      throw new IllegalArgumentException("The transaction belongs to another model");
    }
    checkOpen();
    committed = true;
    leases.forEach(model.leases()::preparing);
    List<Operation> all = new ArrayList<>();
    reads.expectations().forEach(each -> all.add(new Operation(commit -> null, each.promise())));
    all.addAll(operations);
    return all;
  }

  private void count(long moreBytes) {
    bytes += moreBytes;
    if (bytes > model.limits().maxTransactionBytes()) {
      throw new StoreException(
          StoreException.Code.TRANSACTION_TOO_LARGE,
          "The transaction of %d bytes exceeds the limit of %d bytes"
              .formatted(bytes, model.limits().maxTransactionBytes()));
    }
  }

  private void add(Function<ModelCommit, Outcome> apply, Consumer<ModelPrepare> promise) {
    checkOpen();
    operations.add(new Operation(apply, promise));
  }

  private void checkOpen() {
    if (committed || rolledBack) {
      throw new StoreException(
          StoreException.Code.TRANSACTION_ENDED,
          committed
              ? "The transaction was already committed"
              : "The transaction was already rolled back");
    }
  }
}
