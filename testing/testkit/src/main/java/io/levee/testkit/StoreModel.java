package io.levee.testkit;

import io.levee.store.Bytes;
import io.levee.store.Collections;
import io.levee.store.CommitDurability;
import io.levee.store.Content;
import io.levee.store.ContentWriter;
import io.levee.store.DeadLetters;
import io.levee.store.Delays;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.DestinationOptions;
import io.levee.store.DiskUse;
import io.levee.store.DtxStore;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.StoreMetrics;
import io.levee.store.StoreStatus;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import io.levee.store.Subscriptions;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.Topics;
import io.levee.store.worker.StreamedBodies;
import io.levee.testkit.model.ModelStore;
import java.io.InputStream;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An in-memory reference implementation of {@link MessageStore}, built on plain collections. It is
 * slow but simple enough to verify by reading. Tests compare real stores with it, and it passes the
 * {@link MessageStoreContract} itself.
 */
public final class StoreModel implements MessageStore {

  private final ModelStore store;

  /** Creates an empty model. */
  public StoreModel(StoreLimits limits, InstantSource clock) {
    this(new ModelStore(limits, clock));
  }

  private StoreModel(ModelStore store) {
    this.store = store;
  }

  /**
   * Returns an independent copy of the current state, as a store has it after reopening: streamed
   * payloads that belong to no message are gone.
   */
  public StoreModel reopened() {
    return new StoreModel(store.reopened());
  }

  /** Like {@link #reopened()}, but the copy takes its time from {@code clock}. */
  public StoreModel reopened(InstantSource clock) {
    return new StoreModel(store.reopened(clock));
  }

  @Override
  public DestinationInfo declare(
      Destination destination, DestinationOptions options, CommitDurability durability) {
    return store.declare(destination, options, durability);
  }

  @Override
  public boolean remove(Destination destination) {
    return store.remove(destination);
  }

  @Override
  public Optional<DestinationInfo> find(Destination destination) {
    return store.find(destination);
  }

  @Override
  public List<DestinationInfo> destinations() {
    return store.destinations();
  }

  @Override
  public long purge(Destination destination) {
    return store.purge(destination);
  }

  @Override
  public StoreTransaction begin() {
    return store.begin();
  }

  @Override
  public ContentWriter newContent() {
    return StreamedBodies.track(this, store.newContent());
  }

  @Override
  public void discard(Content content) {
    store.discard(content);
  }

  @Override
  public Bytes readContent(Content content) {
    return store.readContent(content);
  }

  @Override
  public Page<StoredMessage> browse(Destination destination, PageRequest request) {
    return store.browse(destination, request);
  }

  @Override
  public Optional<StoredMessage> read(Position position) {
    return store.read(position);
  }

  @Override
  public Optional<Bytes> readChunk(Position position, long offset) {
    return store.readChunk(position, offset);
  }

  @Override
  public Optional<InputStream> openBody(Position position) {
    return store.openBody(position);
  }

  @Override
  public List<Position> locate(MessageIdentity identity) {
    return store.locate(identity);
  }

  @Override
  public Optional<Position> locate(Destination destination, MessageIdentity identity) {
    return store.locate(destination, identity);
  }

  @Override
  public OptionalLong lastProducerSequence(Bytes producer) {
    return store.lastProducerSequence(producer);
  }

  @Override
  public Optional<Message> retained(Destination destination) {
    return store.retained(destination);
  }

  @Override
  public List<Destination> retainedDestinations() {
    return store.retainedDestinations();
  }

  @Override
  public List<Position> expired(long nowMillis, int limit) {
    return store.expired(nowMillis, limit);
  }

  @Override
  public int expire(long nowMillis, int limit) {
    return store.expire(nowMillis, limit);
  }

  @Override
  public WorkQueue workQueue(Destination queue, WorkQueueOptions options) {
    return store.workQueue(queue, options);
  }

  @Override
  public Delays delays() {
    return store.delays();
  }

  @Override
  public DtxStore dtx() {
    return store.dtx();
  }

  @Override
  public DeadLetters deadLetters() {
    return store.deadLetters();
  }

  @Override
  public Subscriptions subscriptions() {
    return store.subscriptions();
  }

  @Override
  public Collections collections() {
    return store.collections();
  }

  @Override
  public Topics topics() {
    return store.topics();
  }

  @Override
  public void flush() {
    store.flush();
  }

  @Override
  public StoreStatus status() {
    return store.status();
  }

  @Override
  public StoreMetrics metrics() {
    return store.metrics();
  }

  @Override
  public DiskUse diskUse(int limit) {
    return store.diskUse(limit);
  }

  @Override
  public void close() {
    store.close();
  }
}
