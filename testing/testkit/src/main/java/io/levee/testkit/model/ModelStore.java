package io.levee.testkit.model;

import static io.levee.store.StoreException.Code.CONTENT_NOT_READY;
import static io.levee.store.StoreException.Code.INTERRUPTED;
import static io.levee.store.StoreException.Code.NAME_TOO_LONG;
import static io.levee.store.StoreException.Code.OPTIONS_DIFFER;
import static io.levee.store.StoreException.Code.STORE_CLOSED;
import static io.levee.store.StoreException.Code.UNKNOWN_LANE;
import static io.levee.store.StoreException.Code.WRONG_KIND;

import io.levee.store.ArchiveStatus;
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
import io.levee.store.Latency;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.Receipt.Outcome;
import io.levee.store.ScrubStatus;
import io.levee.store.Scrubber;
import io.levee.store.Stall.Cause;
import io.levee.store.StoreException;
import io.levee.store.StoreMetrics;
import io.levee.store.StoreMetrics.Compactions;
import io.levee.store.StoreMetrics.StallTime;
import io.levee.store.StoreMetrics.Volume;
import io.levee.store.StoreStatus;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import io.levee.store.Subscriptions;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.Topics;
import io.levee.store.worker.StreamedBodies;
import io.levee.testkit.StoreLimits;
import io.levee.testkit.model.ModelDtx.ModelBranch;
import io.levee.testkit.model.ModelLeases.ModelIsolation;
import java.io.InputStream;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * An in-memory reference implementation of {@link MessageStore}, built on plain collections. It is
 * slow but simple enough to verify by reading. Tests compare real stores with it, and it passes the
 * contracts itself. One thread applies the commits, each to a copy of the state; readers see the
 * latest state.
 */
public final class ModelStore implements MessageStore {

  private static final int CHUNK_BYTES = 1000;
  private static final AtomicLong CONTENT_IDS = new AtomicLong();

  private final StoreLimits limits;
  private final InstantSource clock;
  private final ExecutorService committer = Executors.newSingleThreadExecutor(ModelStore::thread);
  private final ModelLeases leases = new ModelLeases(this);
  private final ModelIsolation isolation = new ModelIsolation();
  private volatile ModelState state;
  private volatile boolean closed;

  /** Creates an empty model. */
  public ModelStore(StoreLimits limits, InstantSource clock) {
    this(limits, clock, new ModelState());
  }

  private ModelStore(StoreLimits limits, InstantSource clock, ModelState state) {
    this.limits = limits;
    this.clock = clock;
    this.state = state;
  }

  private static Thread thread(Runnable work) {
    Thread thread = new Thread(work, "model-committer");
    thread.setDaemon(true);
    return thread;
  }

  /** An independent copy of the current state, without unclaimed streamed payloads. */
  public ModelStore reopened() {
    return reopened(clock);
  }

  /** Like {@link #reopened()}, with another clock. */
  public ModelStore reopened(InstantSource newClock) {
    ModelState copy = state.copy();
    copy.contents.clear();
    copy.topics.values().forEach(topic -> topic.groups.values().forEach(ModelGroup::reopen));
    copy.makeDurable();
    return new ModelStore(limits, newClock, copy);
  }

  @Override
  public DestinationInfo declare(
      Destination destination, DestinationOptions options, CommitDurability durability) {
    if (Bytes.utf8(destination.name()).size() > limits.maxNameBytes()) {
      throw new StoreException(NAME_TOO_LONG, "The name of " + destination + " is too long");
    }
    return change(next -> declare(next, destination, options));
  }

  private static DestinationInfo declare(
      ModelState next, Destination destination, DestinationOptions options) {
    ModelDestination found = next.destinations.get(destination);
    if (found == null) {
      if (destination.kind() != Destination.Kind.QUEUE && options.lanes() > 1) {
        throw new StoreException(
            WRONG_KIND, "Cannot declare " + destination + " with " + options.lanes() + " lanes");
      }
      next.lastDestinationId++;
      found = new ModelDestination(destination, next.lastDestinationId, options);
      next.destinations.put(destination, found);
    } else if (!found.options.equals(options)) {
      throw new StoreException(
          OPTIONS_DIFFER, "Destination " + destination + " already exists with " + found.options);
    }
    return found.info(next);
  }

  @Override
  public boolean remove(Destination destination) {
    return change(next -> {
      next.requireNoBranch(destination);
      return next.destinations.remove(destination) != null;
    });
  }

  @Override
  public Optional<DestinationInfo> find(Destination destination) {
    ModelState now = state();
    return now.find(destination).map(found -> found.info(now));
  }

  @Override
  public List<DestinationInfo> destinations() {
    ModelState now = state();
    return now.destinations.values().stream().map(found -> found.info(now)).toList();
  }

  @Override
  public long purge(Destination destination) {
    return change(next -> {
      ModelDestination purged = next.require(destination);
      next.requireNoBranch(destination);
      long count = (long) purged.messages.size() + purged.delayed.size();
      purged.delayed.clear();
      purged.messages.clear();
      return count;
    });
  }

  @Override
  public StoreTransaction begin() {
    state();
    return new ModelTransaction(this);
  }

  @Override
  public ContentWriter newContent() {
    state();
    return StreamedBodies.track(this, new ModelContentWriter(this));
  }

  @Override
  public List<Content> writeContents(List<Bytes> payloads) {
    List<Content> contents = new ArrayList<>();
    try {
      for (Bytes payload : payloads) {
        try (ContentWriter writer = newContent()) {
          writer.write(payload.toArray(), 0, payload.size());
          contents.add(writer.finish());
        }
      }
    } catch (StoreException e) {
      discardAll(contents);
      throw e;
    }
    return contents;
  }

  @Override
  public void discardAll(List<Content> contents) {
    contents.forEach(this::discard);
  }

  @Override
  public void discard(Content content) {
    change(next -> next.contents.remove(content.contentId()));
  }

  @Override
  public Bytes readContent(Content content) {
    Bytes bytes = state().contents.get(content.contentId());
    if (bytes == null) {
      throw new StoreException(CONTENT_NOT_READY, content + " was discarded");
    }
    return bytes;
  }

  @Override
  public Page<StoredMessage> browse(Destination destination, PageRequest request) {
    ModelState now = state();
    ModelDestination browsed = now.require(destination);
    if (request.lane() >= browsed.options.lanes()) {
      throw new StoreException(
          UNKNOWN_LANE, "Destination " + destination + " has no lane " + request.lane());
    }
    return ModelPages.page(
        browsed.messages.values().stream()
            .filter(message -> message.position().lane() == request.lane())
            .filter(message -> !now.isHeld(message.position()))
            .map(message -> message.stored(limits)),
        request);
  }

  @Override
  public Optional<StoredMessage> read(Position position) {
    return state().find(position).map(message -> message.stored(limits));
  }

  @Override
  public Optional<Bytes> readChunk(Position position, long offset) {
    if (offset < 0) {
      throw new IllegalArgumentException("offset must not be negative: " + offset);
    }
    return state()
        .find(position)
        .map(ModelMessage::body)
        .filter(body -> offset < body.size())
        .map(body -> chunk(body, (int) offset));
  }

  private static Bytes chunk(Bytes body, int offset) {
    int end = Math.min(body.size(), offset - offset % CHUNK_BYTES + CHUNK_BYTES);
    return Bytes.copyOf(body.toArray(), offset, end - offset);
  }

  @Override
  public Optional<InputStream> openBody(Position position) {
    return state().find(position).map(message -> new ModelBody(this, position));
  }

  @Override
  public List<Position> locate(MessageIdentity identity) {
    return state().destinations.values().stream()
        .flatMap(destination -> destination.find(identity).stream())
        .map(ModelMessage::position)
        .toList();
  }

  @Override
  public Optional<Position> locate(Destination destination, MessageIdentity identity) {
    return state().find(destination).flatMap(d -> d.find(identity)).map(ModelMessage::position);
  }

  @Override
  public OptionalLong lastProducerSequence(Bytes producer) {
    Long last = state().lastProducerSequences.get(producer);
    return last == null ? OptionalLong.empty() : OptionalLong.of(last);
  }

  @Override
  public Optional<Message> retained(Destination destination) {
    return state().find(destination).flatMap(found -> found.retained);
  }

  @Override
  public List<Destination> retainedDestinations() {
    return state().destinations.values().stream()
        .filter(destination -> destination.retained.isPresent())
        .map(destination -> destination.destination)
        .toList();
  }

  @Override
  public List<Position> expired(long nowMillis, int limit) {
    return ModelCommit.expired(state(), nowMillis, limit);
  }

  /** Topics are compacted with it; where nothing has expired it does not count as a commit. */
  @Override
  public int expire(long nowMillis, int limit) {
    return await(
        submit(next -> {
          int expired = commitOn(next).expire(nowMillis, limit);
          next.commitNumber -= expired == 0 ? 1 : 0;
          return expired;
        }));
  }

  @Override
  public WorkQueue workQueue(Destination queue, WorkQueueOptions options) {
    return ModelWorkQueue.open(this, queue, options);
  }

  @Override
  public Delays delays() {
    return new ModelDelays(this);
  }

  @Override
  public DtxStore dtx() {
    return new ModelDtx(this);
  }

  @Override
  public DeadLetters deadLetters() {
    return new ModelDeadLetters(this::state, limits);
  }

  @Override
  public Subscriptions subscriptions() {
    return new ModelSubscriptions(this, limits);
  }

  @Override
  public Collections collections() {
    return new ModelCollections(this);
  }

  @Override
  public Topics topics() {
    return new ModelTopics(this);
  }

  @Override
  public void flush() {
    change(next -> true);
  }

  @Override
  public StoreStatus status() {
    long commits = state().commitNumber;
    return new StoreStatus(commits, commits, commits, 0, Long.MAX_VALUE, 0, "");
  }

  /** The model takes no time, and counts nothing but its commits. */
  @Override
  public StoreMetrics metrics() {
    Volume none = new Volume(0, 0);
    return new StoreMetrics(
        status(),
        0,
        none,
        none,
        Latency.NONE,
        Latency.NONE,
        Latency.NONE,
        0,
        Arrays.stream(Cause.values())
            .collect(Collectors.toMap(cause -> cause, cause -> new StallTime(0, 0, false))),
        List.of(),
        new Compactions(false, 0, 0, 0),
        state().branches.values().stream().filter(ModelBranch::inDoubt).count(),
        ScrubStatus.NONE);
  }

  @Override
  public DiskUse diskUse(int limit) {
    return ModelDiskUse.of(state(), limit);
  }

  @Override
  public void addPriorityLanes(Destination queue) {
    throw new UnsupportedOperationException("The model has no priority lanes");
  }

  @Override
  public void reclaimSpace() {}

  @Override
  public Optional<Scrubber> scrubber() {
    return Optional.empty();
  }

  @Override
  public Optional<ArchiveStatus> archiveStatus() {
    return Optional.empty();
  }

  @Override
  public void close() {
    closed = true;
    committer.shutdown();
    try {
      if (!committer.awaitTermination(1, TimeUnit.MINUTES)) {
        throw new IllegalStateException("A commit of the model did not finish within one minute");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  ModelState state() {
    if (closed) {
      throw closedStore();
    }
    return state;
  }

  /** A topic with all that it has by now, as the housekeeping of a store leaves it. Read-only. */
  ModelTopic topic(String name) {
    if (state().topic(name).isDueAt(nowMillis())) {
      change(next -> next);
    }
    ModelTopic topic = state().topic(name);
    if (topic.options.compaction().isPresent()) {
      topic = topic.copy();
      topic.compact(nowMillis());
    }
    return topic;
  }

  CompletableFuture<Receipt> submitTransaction(
      List<Consumer<ModelState>> expectations,
      List<Function<ModelCommit, Outcome>> operations,
      List<Consumer<Receipt>> actions,
      CommitDurability durability) {
    return submit(next -> {
      expectations.forEach(expectation -> expectation.accept(next));
      ModelCommit commit = commitOn(next);
      List<Outcome> outcomes =
          operations.stream().map(operation -> operation.apply(commit)).toList();
      next.topics.values().forEach(ModelTopic::trim);
      if (durability == CommitDurability.SYNC) {
        next.makeDurable();
      }
      commit.answerAppends();
      Receipt receipt = new Receipt(next.commitNumber, outcomes);
      actions.forEach(action -> action.accept(receipt));
      return receipt;
    });
  }

  /** Carries out {@code work} on a copy of the state; what it answers is the answer. */
  <T> T change(Function<ModelState, T> work) {
    return await(submitChange(work));
  }

  /** Like {@link #change}, for a caller that must not lose the result to an interrupt. */
  <T> T changeThroughInterrupts(Function<ModelState, T> work) {
    CompletableFuture<T> change = submitChange(work);
    change.exceptionally(thrownByAwait -> null).join();
    return await(change);
  }

  private <T> CompletableFuture<T> submitChange(Function<ModelState, T> work) {
    return submit(next -> {
      T answer = work.apply(next);
      next.makeDurable();
      return answer;
    });
  }

  private <T> CompletableFuture<T> submit(Function<ModelState, T> work) {
    if (closed) {
      throw closedStore();
    }
    try {
      return new Begun<T>().completeAsync(() -> apply(work), committer);
    } catch (RejectedExecutionException e) {
      throw new StoreException(STORE_CLOSED, "The model is closed", e);
    }
  }

  /** The answer to work that counts as begun when it is asked for: nothing can be taken back. */
  private static final class Begun<T> extends CompletableFuture<T> {
    @Override
    public boolean cancel(boolean mayInterrupt) {
      return false;
    }
  }

  /** Due messages and jobs are appended even if the work that follows is refused. */
  private void appendDue() {
    long now = nowMillis();
    if (state.destinations.values().stream().anyMatch(queue -> queue.isDueAt(now))) {
      ModelState next = state.copy();
      next.destinations.values().forEach(queue -> queue.appendDue(now));
      state = next;
    }
    if (state.topics.values().stream().anyMatch(topic -> topic.isDueAt(nowMillis()))) {
      ModelState next = state.copy();
      next.topics.values().forEach(topic -> topic.appendDue(nowMillis()));
      next.makeDurable();
      state = next;
    }
  }

  private <T> T apply(Function<ModelState, T> work) {
    appendDue();
    ModelState next = state.copy();
    next.commitNumber++;
    T answer = work.apply(next);
    // Compaction is a commit of its own, and every commit first appends what is due.
    next.topics.values().stream()
        .filter(topic -> !topic.isDueAt(nowMillis()))
        .forEach(topic -> topic.compact(nowMillis()));
    state = next;
    return answer;
  }

  <T> T await(CompletableFuture<T> future) {
    try {
      return future.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException(INTERRUPTED, "Interrupted while waiting for the model", e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof StoreException refusal) {
        throw refusal;
      }
      throw new IllegalStateException("A commit of the model failed unexpectedly", e);
    }
  }

  Content store(byte[] bytes) {
    long id = CONTENT_IDS.incrementAndGet();
    change(next -> next.contents.put(id, Bytes.copyOf(bytes)));
    return new Content(id, bytes.length, CHUNK_BYTES);
  }

  static long takeNumber() {
    return CONTENT_IDS.incrementAndGet();
  }

  ModelLeases leases() {
    return leases;
  }

  ModelIsolation isolation() {
    return isolation;
  }

  boolean isClosed() {
    return closed;
  }

  StoreLimits limits() {
    return limits;
  }

  long nowMillis() {
    return clock.millis();
  }

  ModelCommit commitOn(ModelState next) {
    return new ModelCommit(next, limits, clock.millis());
  }

  private static StoreException closedStore() {
    return new StoreException(STORE_CLOSED, "The model is closed");
  }
}
