package io.levee.leveldb.topic.plan;

import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.Intent.DueMessage;
import io.levee.leveldb.change.TopicDelayChange.DelayEnded;
import io.levee.leveldb.change.TopicDelayChange.MessageDelayed;
import io.levee.leveldb.change.TopicDelayChange.ScheduleChanged;
import io.levee.leveldb.key.DelayedRecord;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PackedMessages;
import io.levee.leveldb.key.ScheduleRecord;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.store.Receipt.Status;
import io.levee.store.topic.TopicMessage;
import java.util.List;
import java.util.Optional;

/** Messages that topics will have later. */
public final class DelayPlanner {

  private DelayPlanner() {}

  /** All that a topic could refuse is tried now: when the message is due nobody is there. */
  public static void delay(Intent.Delay intent, Draft draft) {
    int id = draft.topics().require(intent.topic());
    check(id, intent.message(), draft);
    put(id, intent.due(), intent.message(), draft);
    draft.outcome(Status.APPLIED, null);
  }

  public static void put(int id, Due due, PackedMessages message, Draft draft) {
    draft.add(new MessageDelayed(id, due, message));
    change(id, draft.topics().schedule(id).with(due, message.bytes()), draft);
  }

  public static void check(int id, PackedMessages message, Draft draft) {
    TopicPlanner.checkAlone(id, message, draft);
    message
        .deduplicationKey()
        .ifPresent(key -> draft.limits().checkLength("deduplication key", key));
  }

  private static void change(int id, ScheduleRecord schedule, Draft draft) {
    draft.topics().change(id, schedule);
    draft.add(new ScheduleChanged(id, schedule));
  }

  public static void cancel(Intent.CancelDelayed intent, Draft draft) {
    int id = draft.topics().require(intent.topic());
    boolean there = take(id, intent.due(), draft).isPresent();
    draft.outcome(there ? Status.APPLIED : Status.ABSENT, null);
  }

  /** Takes a message out of the delayed ones; empty when it is not there, or not any more. */
  public static Optional<TopicMessage> take(int id, Due due, Draft draft) {
    byte[] key = Keys.delayed(id, due);
    draft.requireFree(key, "the delayed message " + due);
    return remove(id, due, draft);
  }

  /** The same for the branch that holds it. */
  public static Optional<TopicMessage> remove(int id, Due due, Draft draft) {
    byte[] key = Keys.delayed(id, due);
    Optional<TopicMessage> message =
        draft.get(key).map(stored -> DelayedRecord.fromBytes(key, stored).message());
    message.ifPresent(
        taken -> {
          ScheduleRecord schedule = draft.topics().schedule(id);
          draft.add(new DelayEnded(id, due, taken.identity()));
          change(id, schedule.without(1, taken.size(), schedule.from()), draft);
        });
    return message;
  }

  /**
   * Gives the messages their positions, but for repetitions. They are the first thing in their
   * batch, so that none of them can have been cancelled.
   */
  public static void appendDue(Intent.AppendDue intent, Draft draft) {
    int id = intent.topicId();
    draft.keepPromise();
    List<TopicMessage> messages = intent.messages().stream().map(DueMessage::message).toList();
    long bytes = messages.stream().mapToLong(TopicMessage::size).sum();
    intent.messages().forEach(each -> draft.add(new DelayEnded(id, each.due(), Optional.empty())));
    if (!messages.isEmpty()) {
      place(id, intent.messages(), PackedMessages.of(messages), draft);
    }
    change(id, draft.topics().schedule(id).without(messages.size(), bytes, intent.next()), draft);
    draft.outcome(Status.APPLIED, null);
  }

  /** One that may be a repetition has a pack of its own. */
  private static void place(
      int id, List<DueMessage> messages, List<PackedMessages> packs, Draft draft) {
    int placed = 0;
    for (PackedMessages pack : packs) {
      if (TopicPlanner.repeatsYoungOne(id, pack, draft)) {
        DueMessage repetition = messages.get(placed);
        draft.add(new DelayEnded(id, repetition.due(), repetition.message().identity()));
      } else {
        TopicPlanner.place(id, pack, NoOpAppendListener.INSTANCE, draft);
      }
      placed += pack.count();
    }
  }

  /** Erases delayed messages of a dropped topic. */
  public static void erase(Intent.EraseDelayed intent, Draft draft) {
    intent
        .messages()
        .forEach((due, identity) -> draft.add(new DelayEnded(intent.topicId(), due, identity)));
    draft.outcome(Status.APPLIED, null);
  }
}
