package io.levee.leveldb.topic.plan;

import io.levee.leveldb.change.GroupImage;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.TopicConsumerChange.GroupChanged;
import io.levee.leveldb.change.TopicConsumerChange.InFlightChanged;
import io.levee.leveldb.change.TopicConsumerChange.ReaderMoved;
import io.levee.leveldb.key.GroupRecord;
import io.levee.leveldb.key.InFlightRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.store.Bytes;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.topic.GroupOptions;
import io.levee.store.worker.MonotonicClock;
import java.util.Optional;
import java.util.OptionalLong;

/** Plans consumer groups, and the settlement of the messages dispatched to them. */
public final class GroupPlanner {

  private GroupPlanner() {}

  public static void create(Intent.CreateGroup intent, Draft draft) {
    int id = draft.topics().require(intent.topic());
    boolean exists = draft.image().topics().group(id, intent.name()).isPresent();
    if (exists && intent.absent()) {
      throw exists(intent.topic(), intent.name());
    }
    if (!exists) {
      draft.limits().checkLength("group name", Bytes.utf8(intent.name()));
      checkDeadLetter(intent.topic(), intent.options(), draft);
      takeOverReader(id, intent, draft);
    }
    draft.outcome(exists ? Status.ABSENT : Status.APPLIED, null);
  }

  /** Returns the error for a name that a group already uses. */
  static StoreException exists(String topic, String name) {
    return new StoreException(
        Code.GROUP_EXISTS,
        "Topic %s already has a group %s. Use it, drop it, or choose another name."
            .formatted(topic, name));
  }

  private static void checkDeadLetter(String topic, GroupOptions options, Draft draft) {
    options
        .deadLetterTopic()
        .ifPresent(target -> {
          if (target.equals(topic)) {
            throw new StoreException(
                Code.DEAD_LETTER_IS_THE_TOPIC,
                ("A group of topic %s cannot use the same topic for its dead letters. Choose"
                        + " another topic.")
                    .formatted(topic));
          }
          draft.topics().require(target);
        });
  }

  private static void takeOverReader(int id, Intent.CreateGroup intent, Draft draft) {
    TopicRecord topic = draft.topics().require(id);
    ReaderPlanner.requireFree(id, intent.name(), topic, draft);
    OptionalLong reader = draft.topics().reader(id, intent.name());
    if (reader.isPresent()) {
      draft.topics().move(id, intent.name(), OptionalLong.empty());
      draft.add(new ReaderMoved(id, intent.name(), OptionalLong.empty()));
    }
    long position = reader.orElse(topic.first() - 1);
    int number = draft.image().topics().nextGroupId();
    GroupRecord record = new GroupRecord(number, intent.options(), position, 0, 0);
    draft.add(new GroupChanged(id, intent.name(), Optional.of(record)));
  }

  public static void alter(Intent.AlterGroup intent, Draft draft) {
    int id = draft.topics().require(intent.topic());
    GroupImage group = draft.topics().group(id, intent.name());
    checkDeadLetter(intent.topic(), intent.options(), draft);
    GroupRecord record = group.record().with(intent.options());
    draft.add(new GroupChanged(id, intent.name(), Optional.of(record)));
    draft.outcome(Status.APPLIED, null);
  }

  public static void place(Intent.PlaceGroup intent, Draft draft) {
    int id = intent.topicId();
    draft.topics().require(id).requireInside(intent.position());
    GroupImage group = draft.topics().group(id, intent.name());
    land(id, intent.name(), group, draft);
    int number = draft.image().topics().nextGroupId();
    GroupRecord record = group.record().startedAt(number, intent.position());
    draft.add(new GroupChanged(id, intent.name(), Optional.of(record)));
    draft.outcome(Status.APPLIED, null);
  }

  /** Clears all of the group's in-flight messages. */
  private static void land(int id, String name, GroupImage group, Draft draft) {
    for (long position : group.positions()) {
      requireFree(id, name, group, position, draft);
      draft.add(new InFlightChanged(id, name, group.record().id(), position, Optional.empty()));
    }
  }

  public static void drop(Intent.DropGroup intent, Draft draft) {
    int id = draft.topics().require(intent.topic());
    Optional<GroupImage> found = draft.image().topics().group(id, intent.name());
    found.ifPresent(group -> {
      OptionalLong committed = OptionalLong.of(group.committed());
      drop(id, intent.name(), group, draft);
      draft.topics().move(id, intent.name(), committed);
      draft.add(new ReaderMoved(id, intent.name(), committed));
    });
    draft.outcome(found.isPresent() ? Status.APPLIED : Status.ABSENT, null);
  }

  /** Throws if a prepared branch will settle the message. Nothing else may settle or clear it. */
  private static void requireFree(
      int id, String name, GroupImage group, long position, Draft draft) {
    draft.requireFree(
        Keys.inFlight(id, group.record().id(), position),
        "the message at position %d, in flight in group %s".formatted(position, name));
  }

  /** Removes a group and its in-flight records. */
  static void drop(int id, String name, GroupImage group, Draft draft) {
    land(id, name, group, draft);
    draft.add(new GroupChanged(id, name, Optional.empty()));
  }

  /**
   * Returns the group, or throws unless exactly this delivery of the message is still in flight.
   */
  public static GroupImage requireHandedOut(
      int id, Intent.SettleDeliveries intent, long position, Draft draft) {
    GroupImage group = draft.topics().group(id, intent.group());
    if (find(intent, group, position, draft).isEmpty()) {
      throw lapsed(intent, position);
    }
    requireFree(id, intent.group(), group, position, draft);
    return group;
  }

  private static Optional<InFlightRecord> find(
      Intent.SettleDeliveries intent, GroupImage group, long position, Draft draft) {
    return group
        .find(position)
        .filter(now -> isMeant(intent, group, now))
        .filter(now -> draft.topics().settle(group, position));
  }

  private static boolean isMeant(
      Intent.SettleDeliveries intent, GroupImage group, InFlightRecord flight) {
    return (intent.groupId() == 0 || intent.groupId() == group.record().id())
        && (intent.deliveries() == 0 || intent.deliveries() == flight.deliveries());
  }

  private static StoreException lapsed(Intent.SettleDeliveries intent, long position) {
    return new StoreException(
        Code.DELIVERY_LAPSED,
        ("The delivery of position %d of topic %s is no longer valid: group %s has"
                + " already settled or redelivered the message.")
            .formatted(position, intent.topic(), intent.group()));
  }

  public static void amend(Intent.AmendDelivery intent, Draft draft) {
    int id = draft.topics().require(intent.delivery().topic());
    long position = intent.delivery().positions().getFirst();
    GroupImage group = requireHandedOut(id, intent.delivery(), position, draft);
    draft.add(
        new InFlightChanged(
            id,
            intent.delivery().group(),
            group.record().id(),
            position,
            group.find(position).map(intent.change()),
            group.leaseEnd(position)));
    draft.outcome(Status.APPLIED, null);
  }

  public static void settle(Intent.SettleDeliveries intent, Draft draft) {
    int id = draft.topics().require(intent.topic());
    GroupImage group = draft.topics().group(id, intent.group());
    int settled = 0;
    for (long position : intent.positions()) {
      Optional<InFlightRecord> flight = find(intent, group, position, draft);
      if (flight.isPresent()) {
        requireFree(id, intent.group(), group, position, draft);
        settle(id, intent, group, position, flight.get(), draft);
        settled++;
      } else if (intent.strict()) {
        throw lapsed(intent, position);
      }
    }
    intent.counted().accept(settled);
    draft.outcome(settled > 0 ? Status.APPLIED : Status.ABSENT, null);
  }

  private static void settle(
      int id,
      Intent.SettleDeliveries intent,
      GroupImage group,
      long position,
      InFlightRecord flight,
      Draft draft) {
    Optional<InFlightRecord> after = Optional.empty();
    switch (intent.how()) {
      case ACKNOWLEDGE -> {}
      case RETRY -> after = Optional.of(flight.waitingUntil(dueAt(intent, group, flight, draft)));
      case EXTEND, EXTEND_MONOTONIC ->
          after = Optional.of(flight.leasedUntil(draft.inMillis(intent.delayMillis())));
      case REJECT -> after = reject(id, intent.group(), group, position, flight, draft);
    }
    OptionalLong leaseEnd =
        intent.how() == Intent.Settling.EXTEND_MONOTONIC
            ? OptionalLong.of(MonotonicClock.INSTANCE.inMillis(intent.delayMillis()))
            : OptionalLong.empty();
    draft.add(
        new InFlightChanged(id, intent.group(), group.record().id(), position, after, leaseEnd));
  }

  /** Returns the message's new state if it stays in flight, for lack of a dead-letter topic. */
  private static Optional<InFlightRecord> reject(
      int id, String name, GroupImage group, long position, InFlightRecord flight, Draft draft) {
    GroupOptions options = group.record().options();
    if (options.deadLetterTopic().isEmpty()) {
      long backoff = options.backoffMillis(flight.deliveries());
      long delay = backoff > 0 ? backoff : options.ackDeadlineMillis(); // or a worker would spin
      return Optional.of(flight.waitingUntil(draft.inMillis(delay)));
    }
    GroupDeadLetterPlanner.on(id, name, group.record(), position, flight.deliveries(), draft);
    GroupRecord record = draft.topics().record(group).counting(0, 1);
    draft.topics().change(group, record);
    draft.add(new GroupChanged(id, name, Optional.of(record)));
    return Optional.empty();
  }

  private static long dueAt(
      Intent.SettleDeliveries intent, GroupImage group, InFlightRecord flight, Draft draft) {
    long delay =
        intent.delayMillis() < 0
            ? group.record().options().backoffMillis(flight.deliveries())
            : intent.delayMillis();
    return delay == 0 ? 0 : draft.inMillis(delay); // 0 is due even if the clock goes back
  }
}
