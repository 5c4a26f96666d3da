package io.levee.dtx;

import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.QueueDelivery;
import io.levee.store.Receipt;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Appended;
import io.levee.store.topic.DelayedAppend;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.Seek;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicPage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A branch's transaction without what only the transaction manager decides. There is one of each
 * branch, for all sessions that work in it: they may do so at once.
 */
record BranchTransaction(StoreTransaction work) implements StoreTransaction {

  @Override
  public synchronized void enqueue(
      Destination destination, Message message, OnDuplicate onDuplicate) {
    work.enqueue(destination, message, onDuplicate);
  }

  @Override
  public synchronized void enqueueFailed(
      Destination queue, Message message, int redeliveries, long retryAtMillis) {
    work.enqueueFailed(queue, message, redeliveries, retryAtMillis);
  }

  @Override
  public synchronized void enqueueDeadLetter(
      Destination origin, Message message, int redeliveries, String channel, String reason) {
    work.enqueueDeadLetter(origin, message, redeliveries, channel, reason);
  }

  @Override
  public synchronized void enqueueAt(Destination queue, Message message, long dueAtMillis) {
    work.enqueueAt(queue, message, dueAtMillis);
  }

  @Override
  public synchronized void enqueueAfter(Destination queue, Message message, long delayMillis) {
    work.enqueueAfter(queue, message, delayMillis);
  }

  @Override
  public synchronized void cancelDelayed(Destination queue, MessageIdentity identity) {
    work.cancelDelayed(queue, identity);
  }

  @Override
  public synchronized void remove(Destination queue, MessageIdentity identity) {
    work.remove(queue, identity);
  }

  @Override
  public synchronized void cancelJob(Destination queue, DelayedJob.Key job) {
    work.cancelJob(queue, job);
  }

  @Override
  public synchronized void consumeJob(Destination queue, DelayedJob.Key job) {
    work.consumeJob(queue, job);
  }

  @Override
  public synchronized void runJobNow(Destination queue, DelayedJob.Key job) {
    work.runJobNow(queue, job);
  }

  @Override
  public synchronized void moveJob(Destination queue, DelayedJob.Key job, Destination target) {
    work.moveJob(queue, job, target);
  }

  @Override
  public synchronized void cancelRetry(Position position) {
    work.cancelRetry(position);
  }

  @Override
  public synchronized void retryNow(Position position) {
    work.retryNow(position);
  }

  @Override
  public synchronized void appendNow(DelayedAppend delayed) {
    work.appendNow(delayed);
  }

  @Override
  public synchronized void acknowledge(Position position) {
    work.acknowledge(position);
  }

  @Override
  public synchronized void consume(Position position) {
    work.consume(position);
  }

  @Override
  public synchronized void acknowledge(QueueDelivery delivery) {
    work.acknowledge(delivery);
  }

  @Override
  public synchronized void move(Position position, Destination target) {
    work.move(position, target);
  }

  @Override
  public synchronized void deadLetter(Position position, String channel, String reason) {
    work.deadLetter(position, channel, reason);
  }

  @Override
  public synchronized void restore(Position position, Optional<Destination> target) {
    work.restore(position, target);
  }

  @Override
  public synchronized void recordRedelivery(Position position) {
    work.recordRedelivery(position);
  }

  @Override
  public synchronized void updateHeader(Position position, Bytes header) {
    work.updateHeader(position, header);
  }

  @Override
  public synchronized void retain(Destination destination, Message message) {
    work.retain(destination, message);
  }

  @Override
  public synchronized void remember(MessageIdentity identity) {
    work.remember(identity);
  }

  @Override
  public synchronized void clearRetained(Destination destination) {
    work.clearRetained(destination);
  }

  @Override
  public synchronized void settle(Destination topic, Bytes subscription, long sequence) {
    work.settle(topic, subscription, sequence);
  }

  @Override
  public synchronized void put(String collection, Bytes key, Bytes value) {
    work.put(collection, key, value);
  }

  @Override
  public synchronized void delete(String collection, Bytes key) {
    work.delete(collection, key);
  }

  @Override
  public synchronized Optional<Bytes> get(String collection, Bytes key) {
    return work.get(collection, key);
  }

  @Override
  public synchronized Appended append(String topic, List<TopicMessage> messages) {
    return work.append(topic, messages);
  }

  @Override
  public synchronized DelayedAppend appendAt(String topic, TopicMessage message, long dueAtMillis) {
    return work.appendAt(topic, message, dueAtMillis);
  }

  @Override
  public synchronized void cancel(DelayedAppend delayed) {
    work.cancel(delayed);
  }

  @Override
  public synchronized void expectLast(String topic, long position) {
    work.expectLast(topic, position);
  }

  @Override
  public synchronized TopicPage read(String topic, String reader, int limit) {
    return work.read(topic, reader, limit);
  }

  @Override
  public synchronized void seek(String topic, String reader, Seek to) {
    work.seek(topic, reader, to);
  }

  @Override
  public synchronized void acknowledge(Delivery delivery) {
    work.acknowledge(delivery);
  }

  @Override
  public synchronized int acknowledge(String topic, String group, List<Long> positions) {
    return work.acknowledge(topic, group, positions);
  }

  @Override
  public synchronized void useReserve() {
    work.useReserve();
  }

  @Override
  public synchronized void useWholeReserve() {
    work.useWholeReserve();
  }

  @Override
  public synchronized int size() {
    return work.size();
  }

  @Override
  public void beforeVisible(Consumer<Receipt> action) {
    throw notHere("beforeVisible()");
  }

  @Override
  public Receipt commit(CommitDurability durability) {
    throw notHere("commit()");
  }

  @Override
  public CompletableFuture<Receipt> commitAsync(CommitDurability durability) {
    throw notHere("commitAsync()");
  }

  @Override
  public void rollback() {
    throw notHere("rollback()");
  }

  private static IllegalStateException notHere(String what) {
    return new IllegalStateException(
        what
            + " is not allowed in an XA branch. Commit or roll back through the transaction manager.");
  }
}
