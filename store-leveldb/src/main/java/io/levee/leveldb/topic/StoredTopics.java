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
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Makes, alters, drops and finds topics. */
public final class StoredTopics implements Topics {

  /** While a deadline is pending, a waiter checks this often whether the wall clock has jumped. */
  private static final long LONGEST_WAIT_MILLIS = 1_000;

  /** The time from now to the last instant is above this. */
  private static final long NO_DEADLINE_MILLIS = Long.MAX_VALUE / 2;

  private static final long DUE_AGAIN_MILLIS = 50;

  private final StoreGateway access;
  private final VisibleTopics visible;
  private final TopicPages pages;
  private final LongSupplier numbers;

  /** Topics; {@code numbers} gives each delayed message another one. */
  public StoredTopics(
      StoreGateway access, VisibleTopics visible, TopicPages pages, LongSupplier numbers) {
    this.access = access;
    this.visible = visible;
    this.pages = pages;
    this.numbers = numbers;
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
    access.execute(new Intent.CreateTopic(requireName(name), options, absent));
    return get(name);
  }

  /** Text that has a form in UTF-8: others could not be told apart. */
  static String requireName(String name) {
    if (name.isEmpty() || !StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
      throw new IllegalArgumentException(
          "A name must be non-empty, valid Unicode text, not '" + name + "'");
    }
    return name;
  }

  /**
   * What a compacted topic may not keep any more has to be read one after the other. That is done
   * here, and not while all commits wait for it.
   */
  @Override
  public void alter(String name, TopicOptions options) {
    Objects.requireNonNull(options, "options");
    Intent alter = new Intent.AlterTopic(name, options);
    if (reading(name, view -> view.record().with(options).isCompacted())) {
      removing(name, view -> Stream.concat(trimming(view, options), Stream.of(alter)).toList());
    } else {
      access.execute(alter);
    }
  }

  private Stream<Intent> trimming(View view, TopicOptions options) {
    return pages.beginningWithin(view, options).stream()
        .map(beginning -> new Intent.Trim(view.id(), beginning, removed -> {}));
  }

  @Override
  public boolean drop(String name) {
    return access.execute(new Intent.DropTopic(name)).appliedCount() == 1;
  }

  @Override
  public Topic get(String name) {
    access.reading(() -> visible.require(name));
    return new StoredTopic(name, this, access);
  }

  @Override
  public Optional<TopicInfo> find(String name) {
    return access.reading(() -> visible.find(name).map(StoredTopics::info));
  }

  @Override
  public List<TopicInfo> list() {
    return access.reading(() -> visible.all().stream().map(StoredTopics::info).toList());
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

  /** Of a reader that has moved since the view was taken no lag is less than nothing. */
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

  /** What a message is called that is appended later. */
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

  public TopicPages pages() {
    return pages;
  }

  public VisibleTopics visible() {
    return visible;
  }

  /** What somebody waits for. It is asked again after each change of the topic. */
  @FunctionalInterface
  interface Question {
    /** In how many milliseconds it may be answered without a change; 0 when it is now. */
    long millisUntilAnswered();
  }

  /** Waits until a question about a topic is answered; whether it was in time. */
  boolean await(String name, Question question, long timeoutMillis) {
    long begin = System.nanoTime();
    long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    try {
      while (true) {
        View view = access.reading(() -> visible.require(name));
        Changes.Next change = view.changes().next();
        long longest = question.millisUntilAnswered();
        long left = timeoutNanos - (System.nanoTime() - begin);
        if (longest == 0 || left <= 0) {
          return longest == 0;
        }
        access.requireMayWait();
        longest = Math.min(longest, millisUntilDue(view));
        boolean replaced = visible.require(name).id() != view.id(); // its changes have ended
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

  /** Where what is due cannot be written it is tried again now and then. */
  private long millisUntilDue(View view) {
    long millis = view.schedule().get().from().atMillis() - pages.nowMillis();
    return millis > 0 ? millis : DUE_AGAIN_MILLIS;
  }

  /** The topic with all that it has now. */
  private View current(String name) {
    View view = visible.require(name);
    return appendDue(view) ? visible.require(name) : view;
  }

  /**
   * Has delayed messages appended when they are due, which every commit does; whether any were.
   * Where that cannot be written they come later, and what is there is read.
   */
  public boolean appendDue(View view) {
    ScheduleRecord before = view.schedule().get();
    if (!before.isDueAt(pages.nowMillis()) || !access.mayWait()) {
      return false;
    }
    try {
      access.execute(List.of(), CommitDurability.SYNC);
    } catch (StoreException e) {
      if (e.category() == Category.FATAL) {
        throw e;
      }
    }
    return !before.equals(view.schedule().get());
  }

  /**
   * Removes messages of a topic that were counted before: nobody else removes any meanwhile.
   *
   * @param counted what is to be done; nothing when there are none
   */
  void removing(String name, Function<View, List<Intent>> counted) {
    access.requireMayWait(); // before the lock, whose owner may be waiting for this thread
    View seen = access.reading(() -> visible.require(name));
    seen.removing().lock();
    try {
      if (reading(name, View::id) == seen.id()) {
        List<Intent> wanted = reading(name, counted);
        if (!wanted.isEmpty()) {
          access.execute(wanted, CommitDurability.SYNC);
        }
        return;
      }
    } finally {
      seen.removing().unlock();
    }
    removing(name, counted); // another topic has the name now
  }

  /**
   * Reads from a topic. Messages that are missing were erased since its view was taken, which then
   * has changed; if it has not, they are lost.
   */
  public <T> T reading(String name, Function<View, T> read) {
    return access.reading(
        () -> {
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
}
