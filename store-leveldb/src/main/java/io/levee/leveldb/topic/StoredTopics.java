package io.levee.leveldb.topic;

import io.levee.engine.EngineException;
import io.levee.leveldb.change.GroupImage;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.GroupRecord;
import io.levee.leveldb.key.PackedMessages;
import io.levee.leveldb.key.ScheduleRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.lease.CrashIsolation;
import io.levee.leveldb.topic.TopicPages.MissingMessages;
import io.levee.leveldb.visible.Changes;
import io.levee.leveldb.visible.VisibleTopics;
import io.levee.leveldb.visible.VisibleTopics.View;
import io.levee.store.CommitDurability;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreMetrics.Volume;
import io.levee.store.topic.DelayedAppend;
import io.levee.store.topic.DelayedMessage;
import io.levee.store.topic.GroupInfo;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicInfo;
import io.levee.store.topic.TopicInfo.ReaderInfo;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.Topics;
import io.levee.store.worker.LeaseTiming;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Creates, alters, drops and finds log topics. */
public final class StoredTopics implements Topics {

  /** While a deadline is pending, a waiter checks this often whether the wall clock has jumped. */
  private static final long LONGEST_WAIT_MILLIS = 1_000;

  /** A wait at least this long means that there is no deadline. */
  private static final long NO_DEADLINE_MILLIS = Long.MAX_VALUE / 2;

  private static final long DUE_AGAIN_MILLIS = 50;

  private final StoreGateway gateway;
  private final VisibleTopics visible;
  private final TopicPages pages;
  private final LongSupplier numbers;
  private final LeaseTiming timing;
  final CrashIsolation isolation;

  /** {@code numbers} supplies a unique number for each delayed message. */
  public StoredTopics(
      StoreGateway gateway,
      VisibleTopics visible,
      TopicPages pages,
      LongSupplier numbers,
      LeaseTiming timing,
      CrashIsolation isolation) {
    this.gateway = gateway;
    this.visible = visible;
    this.pages = pages;
    this.numbers = numbers;
    this.timing = timing;
    this.isolation = isolation;
  }

  @Override
  public Topic create(String name, TopicOptions options) {
    return create(name, options, true);
  }

  @Override
  public Topic createIfAbsent(String name, TopicOptions options) {
    return find(name).isPresent() ? get(name) : create(name, options, false);
  }

  private Topic create(String name, TopicOptions options, boolean absent) {
    Objects.requireNonNull(options, "options");
    gateway.execute(new Intent.CreateTopic(requireName(name), options, absent));
    return get(name);
  }

  /**
   * Requires a non-empty name that UTF-8 can encode. Different malformed names could get the same
   * key.
   */
  static String requireName(String name) {
    if (name.isEmpty() || !StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
      throw new IllegalArgumentException(
          "A name must be non-empty, valid Unicode text, not '" + name + "'");
    }
    return name;
  }

  /**
   * Trimming a compacted topic to new limits has to read the messages one by one. That is done on
   * the caller's thread, so that it does not block all commits.
   */
  @Override
  public void alter(String name, TopicOptions options) {
    Objects.requireNonNull(options, "options");
    Intent alter = new Intent.AlterTopic(name, options);
    if (reading(name, view -> view.record().with(options).isCompacted())) {
      removing(name, view -> Stream.concat(trimming(view, options), Stream.of(alter)).toList());
    } else {
      gateway.execute(alter);
    }
  }

  private Stream<Intent> trimming(View view, TopicOptions options) {
    return pages.beginningWithin(view, options).stream()
        .map(beginning -> new Intent.Trim(view.id(), beginning, removed -> {}));
  }

  @Override
  public boolean drop(String name) {
    return gateway.execute(new Intent.DropTopic(name)).appliedCount() == 1;
  }

  @Override
  public Topic get(String name) {
    gateway.reading(() -> visible.require(name));
    return new StoredTopic(name, this, gateway);
  }

  @Override
  public Optional<TopicInfo> find(String name) {
    return gateway.reading(() -> visible.find(name).map(StoredTopics::info));
  }

  @Override
  public List<TopicInfo> list() {
    return gateway.reading(() -> visible.all().stream().map(StoredTopics::info).toList());
  }

  static TopicInfo info(View view) {
    TopicRecord topic = view.record();
    return new TopicInfo(
        topic.name(),
        topic.options(),
        topic.createdAtMillis(),
        topic.oldest(),
        topic.last(),
        view.durable(),
        topic.count(),
        topic.bytes(),
        new Volume(view.schedule().get().count(), view.schedule().get().bytes()),
        view.readers().entrySet().stream()
            .map(each -> reader(each.getKey(), each.getValue(), topic.last()))
            .toList(),
        view.groups().entrySet().stream()
            .map(each -> group(each.getKey(), each.getValue(), topic.last()))
            .toList());
  }

  /** Clamps the lag to 0, because the reader may have moved since the view was taken. */
  private static ReaderInfo reader(String name, long position, long last) {
    return new ReaderInfo(name, position, Math.max(0, last - position));
  }

  static GroupInfo group(String name, GroupImage.State state, long last) {
    GroupRecord record = state.record();
    return new GroupInfo(
        name,
        record.options(),
        record.position(),
        state.committed(),
        Math.max(0, last - state.committed()),
        state.inFlight(),
        record.redelivered(),
        record.givenUp());
  }

  /** Assigns a delayed message the handle that identifies it. */
  public DelayedMessage delay(String topic, TopicMessage message, long dueAtMillis) {
    DelayedAppend append = new DelayedAppend(topic, dueAtMillis, numbers.getAsLong());
    return new DelayedMessage(append, message);
  }

  public static Intent delaying(DelayedMessage delayed) {
    PackedMessages message = PackedMessages.of(List.of(delayed.message())).get(0);
    return new Intent.Delay(delayed.append().topic(), due(delayed.append()), message);
  }

  public static Intent cancelling(DelayedAppend delayed) {
    return new Intent.CancelDelayed(delayed.topic(), due(delayed));
  }

  private static Due due(DelayedAppend delayed) {
    return new Due(delayed.dueAtMillis(), delayed.number());
  }

  LeaseTiming timing() {
    return timing;
  }

  public TopicPages pages() {
    return pages;
  }

  public VisibleTopics visible() {
    return visible;
  }

  /** The condition that a caller waits for. It is checked again after each change of the topic. */
  @FunctionalInterface
  interface Question {
    /**
     * Returns the milliseconds until it may be met if the topic does not change, or 0 if it is met
     * now.
     */
    long millisUntilAnswered();
  }

  /** Waits until {@code question} is met. Returns false after the timeout. */
  boolean await(String name, Question question, long timeoutMillis) {
    long begin = System.nanoTime();
    long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    try {
      while (true) {
        View view = gateway.reading(() -> visible.require(name));
        Changes.Next change = view.changes().next();
        long longest = question.millisUntilAnswered();
        long left = timeoutNanos - (System.nanoTime() - begin);
        if (longest == 0 || left <= 0) {
          return longest == 0;
        }
        gateway.requireMayWait();
        longest = Math.min(longest, millisUntilDue(view));
        boolean replaced = visible.require(name).id() != view.id(); // the old view signals no more
        if (replaced || longest < NO_DEADLINE_MILLIS) {
          longest = Math.min(longest, LONGEST_WAIT_MILLIS);
        }
        change.await(Math.min(left, TimeUnit.MILLISECONDS.toNanos(longest)));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException(Code.INTERRUPTED, "Interrupted while waiting for a message.", e);
    }
  }

  /**
   * Returns the time until the next delayed message is due. If one is overdue because it could not
   * be written, returns a short retry interval.
   */
  private long millisUntilDue(View view) {
    long millis = view.schedule().get().from().atMillis() - pages.nowMillis();
    return millis > 0 ? millis : DUE_AGAIN_MILLIS;
  }

  /** Returns the topic's view after appending the delayed messages that are due. */
  private View current(String name) {
    View view = visible.require(name);
    return appendDue(view) ? visible.require(name) : view;
  }

  /**
   * Appends the delayed messages that are due, with an empty commit: every commit appends them.
   * Returns whether any were appended. A non-fatal failure is ignored, so that the existing
   * messages can still be read; the delayed ones are appended later.
   */
  public boolean appendDue(View view) {
    ScheduleRecord before = view.schedule().get();
    if (!before.isDueAt(pages.nowMillis()) || !gateway.mayWait()) {
      return false;
    }
    try {
      gateway.execute(List.of(), CommitDurability.SYNC);
    } catch (StoreException e) {
      if (e.category() == Category.FATAL) {
        throw e;
      }
    }
    return !before.equals(view.schedule().get());
  }

  /**
   * Counts messages and removes them under the topic's removal lock, so that no other caller
   * removes any in between.
   *
   * @param counted returns the intents to commit; none if there is nothing to remove
   */
  void removing(String name, Function<View, List<Intent>> counted) {
    gateway.requireMayWait(); // before the lock, whose owner may be waiting for this thread
    View seen = gateway.reading(() -> visible.require(name));
    seen.removing().lock();
    try {
      if (reading(name, View::id) == seen.id()) {
        List<Intent> wanted = reading(name, counted);
        if (!wanted.isEmpty()) {
          gateway.execute(wanted, CommitDurability.SYNC);
        }
        return;
      }
    } finally {
      seen.removing().unlock();
    }
    removing(name, counted); // another topic has the name now
  }

  /**
   * Runs a read on the topic's current view. If messages are missing and the view has changed, they
   * were erased meanwhile and the read is retried. If the view has not changed, they are lost and
   * this throws.
   */
  public <T> T reading(String name, Function<View, T> read) {
    return gateway.reading(() -> {
      View view = current(name);
      while (true) {
        try {
          return read.apply(view);
        } catch (MissingMessages e) {
          View now = visible.require(name);
          if (now.id() == view.id()
              && now.record().first() == view.record().first()
              && now.record().isCompacted() == view.record().isCompacted()) {
            throw pages.errors().of(e.asDamage(), "log://" + name);
          }
          view = now;
        } catch (StoreException | EngineException e) {
          throw pages.errors().of(e, "log://" + name);
        }
      }
    });
  }

  /**
   * Removes the messages through {@code last} for an operator's edit, and returns their number. A
   * later topic of that name keeps its own.
   */
  public long purge(String name, long createdAtMillis, long last, long label) {
    StoredTopic topic = (StoredTopic) get(name);
    return topic.info().createdAtMillis() == createdAtMillis
        ? topic.removeBefore(last + 1, label)
        : 0;
  }
}
