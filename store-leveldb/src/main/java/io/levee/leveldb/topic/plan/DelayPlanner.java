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

/** Plans the delayed messages of log topics. */
public final class DelayPlanner {

  private DelayPlanner() {}

  /** Makes every check now, because there is no caller to report to when the message is due. */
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

  /** Like a message that is due, it is not checked again, and is skipped if it is a duplicate. */
  public static void appendNow(Intent.AppendNow intent, Draft draft) {
    int id = draft.topics().require(intent.topic());
    Optional<TopicMessage> taken = take(id, intent.due(), draft);
    taken.ifPresent(message ->
        place(
            id,
            List.of(new DueMessage(intent.due(), message)),
            PackedMessages.of(List.of(message)),
            draft));
    draft.outcome(taken.isPresent() ? Status.APPLIED : Status.ABSENT, null);
  }

  /** Removes a delayed message and returns it, or empty if it does not exist. */
  public static Optional<TopicMessage> take(int id, Due due, Draft draft) {
    byte[] key = Keys.delayed(id, due);
    draft.requireFree(key, "the delayed message " + due);
    return remove(id, due, draft);
  }

  /** Like {@link #take}, for the branch that has locked the message. */
  public static Optional<TopicMessage> remove(int id, Due due, Draft draft) {
    byte[] key = Keys.delayed(id, due);
    Optional<TopicMessage> message =
        draft.get(key).map(stored -> DelayedRecord.fromBytes(key, stored).message());
    message.ifPresent(taken -> {
      ScheduleRecord schedule = draft.topics().schedule(id);
      draft.add(new DelayEnded(id, due, taken.identity()));
      change(id, schedule.without(1, taken.size(), schedule.from()), draft);
    });
    return message;
  }

  /**
   * Appends the due messages, except duplicates. They come first in their batch, so none of them
   * can have been cancelled.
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

  /** A message that may be a duplicate gets its own pack. */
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
