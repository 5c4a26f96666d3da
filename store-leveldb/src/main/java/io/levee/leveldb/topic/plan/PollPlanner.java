package io.levee.leveldb.topic.plan;

import io.levee.leveldb.change.GroupImage;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.TopicConsumerChange.GroupChanged;
import io.levee.leveldb.change.TopicConsumerChange.InFlightChanged;
import io.levee.leveldb.key.CrashMarks;
import io.levee.leveldb.key.GroupRecord;
import io.levee.leveldb.key.InFlightRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.topic.GroupOptions;
import io.levee.store.worker.MonotonicClock;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Dispatches messages to a consumer group: first those due for redelivery, then the next ones of
 * the topic. The cost depends on the number dispatched, not on the number in flight.
 *
 * <p>A delivery that an opening of the store has interrupted counts towards the group's limit only
 * if it ran alone; see {@link CrashMarks}. A consumer isolates a suspect itself. For other callers,
 * the group dispatches nothing else while a worker has the suspect.
 */
public final class PollPlanner {

  /** Dead letters beyond this size are left for the next poll. */
  private static final long MAX_LETTERS_BYTES = 1 << 20;

  private final Intent.Poll intent;
  private final Draft draft;
  private final int id;
  private final TopicRecord topic;
  private final GroupImage group;
  private final GroupOptions options;
  private final PendingPacks packs;
  private final long first;
  private final PollBudget room;
  private int handedOut;
  private int inFlight;
  private long lapsed;
  private long redelivered;
  private long givenUp;
  private long suspect; // the only position that may be dispatched, or 0 for any

  private PollPlanner(Intent.Poll intent, Draft draft) {
    this.intent = intent;
    this.draft = draft;
    this.id = intent.topicId();
    this.topic = draft.topics().require(id);
    this.group = draft.topics().group(id, intent.group());
    this.options = group.record().options();
    this.packs = new PendingPacks(id, topic, draft.image(), draft.pending());
    this.first = Math.max(topic.first(), intent.first());
    this.room = new PollBudget(id, topic, intent.limit(), draft);
    this.inFlight = group.inFlight();
  }

  public static void poll(Intent.Poll intent, Draft draft) {
    new PollPlanner(intent, draft).run();
  }

  private void run() {
    draft.keepPromise(); // a poll has its own limits, and each dead letter is checked
    group.below(first).forEach(this::lapse);
    suspect = isolates() && group.alone() >= first && !isHeld(group.alone()) ? group.alone() : 0;
    for (long position : group.dueAt(draft.nowMillis(), MonotonicClock.INSTANCE.millis())) {
      if (handedOut == intent.limit() || !room.isLeft()) {
        break;
      }
      if (position >= first && !isHeld(position) && (suspect == 0 || suspect == position)) {
        again(position);
      }
    }
    GroupRecord record = group.record().at(handOutNext()).counting(redelivered, givenUp);
    if (!record.equals(group.record())) {
      draft.add(new GroupChanged(id, intent.group(), Optional.of(record)));
    }
    intent.handedOut().lapsed(lapsed);
    draft.outcome(handedOut > 0 ? Status.APPLIED : Status.ABSENT, null);
  }

  /** Without a dead-letter topic, a crash that counts has no effect. */
  private boolean isolates() {
    return !intent.tracked() && options.deadLetterTopic().isPresent();
  }

  /** A message that a prepared branch will settle is not redelivered until the branch ends. */
  private boolean isHeld(long position) {
    byte[] key = Keys.inFlight(id, group.record().id(), position);
    return draft.image().branches().holderOf(key).isPresent();
  }

  private void lapse(long position) {
    land(position);
    lapsed++;
  }

  private void land(long position) {
    put(position, Optional.empty(), OptionalLong.empty());
    inFlight--;
  }

  /**
   * A message that compaction replaced is not reported as missed, because the newer one is
   * delivered.
   */
  private void again(long position) {
    InFlightRecord last = group.find(position).orElseThrow();
    boolean excuse = last.isInterrupted() && !CrashMarks.crashedAlone(last.unfinished());
    int excused = last.excused() + (excuse ? 1 : 0);
    int deliveries = last.deliveries();
    int limit = options.maxDeliveries();
    boolean usedUp = limit > 0 && deliveries - excused >= limit;
    int mark = last.isInterrupted() ? Math.max(1, CrashMarks.countedMark(last.unfinished())) : 0;
    boolean alone = isolates() && CrashMarks.isSuspect(mark);
    suspect = 0;
    if (!packs.has(position)) {
      land(position);
    } else if (usedUp && givenUp > 0 && draft.plannedBytes() >= MAX_LETTERS_BYTES) {
      return; // the next poll dead-letters it
    } else if (usedUp && isGivenUp(position, deliveries)) {
      land(position);
      givenUp++;
      intent.handedOut().givenUp(position, deliveries);
    } else if (alone && handedOut > 0) {
      suspect = position; // the next poll dispatches it
    } else {
      suspect = alone ? position : 0;
      room.take(position);
      handOut(
          position,
          deliveries + 1,
          intent.tracked() ? mark : CrashMarks.runningMark(mark, alone),
          excused);
      redelivered++;
    }
  }

  /**
   * Returns false if the message cannot become a dead letter. Throwing would block all later
   * messages of the group.
   */
  private boolean isGivenUp(long position, int deliveries) {
    if (options.deadLetterTopic().isEmpty()) {
      intent
          .handedOut()
          .notGivenUp(
              position, "It has no dead-letter topic. Give it one, or acknowledge the message.");
      return false;
    }
    try {
      GroupDeadLetterPlanner.on(id, intent.group(), group.record(), position, deliveries, draft);
      return true;
    } catch (StoreException e) {
      if (e.category() != Category.REFUSED) {
        throw e;
      }
      intent.handedOut().notGivenUp(position, e.getMessage());
      return false;
    }
  }

  /** Returns the last position that was dispatched. */
  private long handOutNext() {
    long position = group.record().position();
    if (position < first - 1) {
      lapsed += Math.min(first - 1 - position, Math.max(topic.lapsed(), intent.lapsed()));
      position = first - 1;
    }
    position = packs.next(position, wanted(), this::handOutCompacted);
    if (position < topic.compacted().sparseThrough()) {
      return position;
    }
    long through = room.fitting(position + 1, Math.min(position + wanted(), topic.last()));
    while (position < through) {
      position++;
      handOutFirst(position);
    }
    return position;
  }

  /** Returns how many new messages may be dispatched. */
  private int wanted() {
    return suspect != 0
        ? 0
        : Math.min(intent.limit() - handedOut, options.maxInFlight() - inFlight);
  }

  private void handOutCompacted(long position, int bytes) {
    room.take(bytes);
    handOutFirst(position);
  }

  private void handOutFirst(long position) {
    inFlight++;
    handOut(position, 1, 0, 0);
  }

  private void handOut(long position, int deliveries, int mark, int excused) {
    long dueAtMillis = draft.inMillis(options.ackDeadlineMillis());
    OptionalLong leaseEnd =
        intent.monotonic()
            ? OptionalLong.of(MonotonicClock.INSTANCE.inMillis(options.ackDeadlineMillis()))
            : OptionalLong.empty();
    put(
        position,
        Optional.of(new InFlightRecord(dueAtMillis, deliveries, true, mark, excused)),
        leaseEnd);
    intent.handedOut().handedOut(group.record().id(), position, deliveries, dueAtMillis);
    handedOut++;
  }

  private void put(long position, Optional<InFlightRecord> flight, OptionalLong leaseEnd) {
    draft.add(
        new InFlightChanged(id, intent.group(), group.record().id(), position, flight, leaseEnd));
  }
}
