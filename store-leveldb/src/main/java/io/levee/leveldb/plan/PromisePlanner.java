package io.levee.leveldb.plan;

import io.levee.leveldb.change.AppendListener;
import io.levee.leveldb.change.BranchImage;
import io.levee.leveldb.change.BranchImage.Promised;
import io.levee.leveldb.change.GroupImage;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.LogTopicChange.MessageRepeated;
import io.levee.leveldb.change.PromisedAppend;
import io.levee.leveldb.change.PromisedAppend.Duplicate;
import io.levee.leveldb.change.PromisedAppend.Original;
import io.levee.leveldb.change.TopicConsumerChange.InFlightChanged;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PackedMessages;
import io.levee.leveldb.key.PromiseRecord;
import io.levee.leveldb.key.RepetitionRecord;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.plan.draft.CorruptionErrors;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.leveldb.topic.plan.DelayPlanner;
import io.levee.leveldb.topic.plan.GroupPlanner;
import io.levee.leveldb.topic.plan.NoOpAppendListener;
import io.levee.leveldb.topic.plan.ReaderPlanner;
import io.levee.leveldb.topic.plan.SequencePlanner;
import io.levee.leveldb.topic.plan.TopicPlanner;
import io.levee.store.BranchOperation.Kind;
import io.levee.store.Bytes;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.topic.ProducerSequence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Prepares and commits an XA branch's operations on collections and log topics, called promises.
 * The prepare makes every check that can fail, and locks the keys until the branch ends.
 */
final class PromisePlanner {

  private static final PromisedAppend RECOVERED =
      new PromisedAppend(NoOpAppendListener.INSTANCE, List.of());

  private final Draft draft;
  private final Set<Bytes> names = new HashSet<>();
  private final Map<Integer, PromisedAppend> appends = new HashMap<>();

  PromisePlanner(Draft draft) {
    this.draft = draft;
  }

  /** Returns the appends prepared so far, by ordinal. */
  Map<Integer, PromisedAppend> appends() {
    return appends;
  }

  /**
   * Returns the record to store for an operation, or empty if it is not on a collection or log
   * topic.
   */
  Optional<PromiseRecord> promise(int ordinal, Intent intent) {
    if (intent instanceof Intent.Put put) {
      int id = CollectionPlanner.check(put, draft);
      CollectionPlanner.requireReadable(id, put.key(), draft);
      return Optional.of(PromiseRecord.put(id, put.key(), put.value()));
    }
    if (intent instanceof Intent.Delete delete) {
      int id = CollectionPlanner.check(delete, draft);
      CollectionPlanner.requireReadable(id, delete.key(), draft);
      return Optional.of(PromiseRecord.item(Kind.DELETE, id, delete.key()));
    }
    if (intent instanceof Intent.Expect expect) {
      int id = CollectionPlanner.expect(expect, draft);
      draft.requireUnwritten(Keys.item(id, expect.key()), "key " + expect.key());
      return Optional.of(PromiseRecord.item(Kind.EXPECT, id, expect.key()));
    }
    if (intent instanceof Intent.AdvanceReader read) {
      ReaderPlanner.check(read, draft);
      draft.topics().move(read.topicId(), read.name(), OptionalLong.of(read.to()));
      return Optional.of(PromiseRecord.read(read.topicId(), read.name(), read.to()));
    }
    if (intent instanceof Intent.SettleDeliveries settle) {
      return Optional.of(acknowledge(settle));
    }
    if (intent instanceof Intent.Delay delay) {
      return Optional.of(delay(delay));
    }
    if (intent instanceof Intent.CancelDelayed cancel) {
      return Optional.of(cancel(cancel));
    }
    return intent instanceof Intent.Append append
        ? Optional.of(append(ordinal, append))
        : Optional.empty();
  }

  private PromiseRecord delay(Intent.Delay intent) {
    int id = draft.topics().require(intent.topic());
    DelayPlanner.check(id, intent.message(), draft);
    intent.message().identities().forEach(identified -> requireNew(id, identified.name()));
    return PromiseRecord.delayed(
        Kind.APPEND_LATER, id, intent.due(), Optional.of(intent.message()));
  }

  /** Removes the message now, so that it cannot become due before the branch ends. */
  private PromiseRecord cancel(Intent.CancelDelayed intent) {
    int id = draft.topics().require(intent.topic());
    Optional<PackedMessages> taken =
        DelayPlanner.take(id, intent.due(), draft)
            .map(message -> PackedMessages.of(List.of(message)).get(0));
    return PromiseRecord.delayed(Kind.CANCEL_DELAYED, id, intent.due(), taken);
  }

  private PromiseRecord acknowledge(Intent.SettleDeliveries settle) {
    int id = draft.topics().require(settle.topic());
    long position = settle.positions().get(0);
    GroupImage group = GroupPlanner.requireHandedOut(id, settle, position, draft);
    return PromiseRecord.acknowledge(id, settle.group(), group.record().id(), position);
  }

  /**
   * Drops duplicates now, because at the commit the originals might be too old to be recognized.
   */
  private PromiseRecord append(int ordinal, Intent.Append append) {
    int id = draft.topics().require(append.topic());
    List<PackedMessages> kept = new ArrayList<>();
    List<Duplicate> duplicates = new ArrayList<>();
    for (PackedMessages messages : append.packs()) {
      Optional<PackedMessages> left =
          SequencePlanner.leaveOutRepeated(id, messages, NoOpAppendListener.INSTANCE, draft);
      int resent = messages.count() - left.map(PackedMessages::count).orElse(0);
      for (int i = 0; i < resent; i++) {
        duplicates.add(new Duplicate(kept.size(), originalBySequence(id, messages, i)));
      }
      Optional<Original> original = left.flatMap(pack -> originalByKey(id, pack));
      if (original.isPresent()) {
        duplicates.add(new Duplicate(kept.size(), original.get()));
      } else if (left.isPresent()) {
        TopicPlanner.promise(id, left.get(), draft);
        left.get().identities().forEach(identified -> requireNew(id, identified.name()));
        kept.add(left.get());
      }
    }
    appends.put(ordinal, new PromisedAppend(append.appended(), duplicates));
    return PromiseRecord.append(id, kept);
  }

  private Original originalBySequence(int id, PackedMessages messages, int index) {
    ProducerSequence first = messages.firstSequence().orElseThrow();
    ProducerSequence resent = new ProducerSequence(first.producer(), first.sequence() + index);
    long position = position(id, resent, draft);
    return position > draft.topics().before(id).last()
        ? new Original.BySequence(resent)
        : new Original.Stored(position);
  }

  private Optional<Original> originalByKey(int id, PackedMessages messages) {
    TopicRecord topic = draft.topics().require(id);
    OptionalLong stored = TopicPlanner.repeated(id, topic, messages, draft);
    if (stored.isPresent()) {
      return Optional.of(new Original.Stored(stored.getAsLong()));
    }
    return messages
        .deduplicationKey()
        .filter(any -> topic.options().deduplicateMillis() > 0)
        .filter(key -> !names.add(Bytes.wrap(Keys.repetition(id, key))))
        .map(Original.ByKey::new);
  }

  /** Rejects a repeated identity within the branch now, because the commit must not fail. */
  private void requireNew(int id, String name) {
    if (!names.add(Bytes.wrap(Keys.topicIdentity(id, name)))) {
      throw new StoreException(
          Code.IDENTITY_EXISTS,
          "The XA branch appends two messages with identity "
              + name
              + ". Identities must be unique in a topic.");
    }
  }

  // Commit and rollback.

  /** Applies one prepared operation. A read has no outcome of its own. */
  static void keep(BranchImage branch, int ordinal, Draft draft) {
    Promised promised = branch.promises().get(ordinal);
    PromiseRecord record = record(branch, ordinal, draft);
    int id = promised.placeId();
    switch (promised.kind()) {
      case PUT -> CollectionPlanner.put(id, record.key(), record.value(), draft);
      case DELETE -> CollectionPlanner.delete(id, record.key(), draft);
      case EXPECT -> {}
      case READ -> ReaderPlanner.move(id, record.name(), OptionalLong.of(record.number()), draft);
      case ACKNOWLEDGE_DELIVERY -> acknowledge(id, record, draft);
      case APPEND ->
          append(
              id,
              record,
              branch.appends().getOrDefault(ordinal, RECOVERED),
              branch.record().preparedAtMillis(),
              draft);
      case APPEND_LATER -> {
        delay(id, record, draft);
        draft.outcome(Status.APPLIED, null);
      }
      case CANCEL_DELAYED -> cancel(id, record, draft);
      default ->
          throw new IllegalStateException(
              "Unsupported operation in a prepared XA branch: " + promised);
    }
  }

  private static PromiseRecord record(BranchImage branch, int ordinal, Draft draft) {
    byte[] key = Keys.promise(branch.number(), ordinal);
    return draft
        .get(key)
        .map(stored -> PromiseRecord.fromBytes(key, stored))
        .orElseThrow(() -> Seal.corrupt(key, "it is missing"));
  }

  /**
   * Restores the delayed messages that the branch cancelled. An unreadable one would be lost, so
   * only a forced rollback skips it.
   */
  static void giveBack(BranchImage branch, boolean forced, Draft draft) {
    branch
        .promises()
        .forEach((ordinal, promised) -> {
          if (promised.kind() == Kind.CANCEL_DELAYED) {
            Optional<PromiseRecord> taken =
                forced
                    ? CorruptionErrors.readUnlessCorrupt(() -> record(branch, ordinal, draft))
                    : Optional.of(record(branch, ordinal, draft));
            taken.ifPresent(record -> delay(promised.placeId(), record, draft));
          }
        });
  }

  private static void delay(int id, PromiseRecord record, Draft draft) {
    record.packs().forEach(message -> DelayPlanner.put(id, record.due(), message, draft));
  }

  /** A message that the branch itself delayed did not exist at the prepare, and is removed now. */
  private static void cancel(int id, PromiseRecord record, Draft draft) {
    boolean there =
        !record.packs().isEmpty() || DelayPlanner.remove(id, record.due(), draft).isPresent();
    draft.outcome(there ? Status.APPLIED : Status.ABSENT, null);
  }

  /**
   * A message may duplicate a delayed one that became due since the prepare, which no lock
   * prevents.
   */
  private static void append(
      int id, PromiseRecord record, PromisedAppend caller, long preparedAtMillis, Draft draft) {
    AppendListener listener = caller.listener();
    int placed = 0;
    for (Duplicate duplicate : caller.duplicates()) {
      for (; placed < duplicate.packsBefore(); placed++) {
        place(id, record.packs().get(placed), listener, preparedAtMillis, draft);
      }
      draft.add(new MessageRepeated(position(id, duplicate.original(), draft), listener));
    }
    for (; placed < record.packs().size(); placed++) {
      place(id, record.packs().get(placed), listener, preparedAtMillis, draft);
    }
    draft.outcome(Status.APPLIED, null);
  }

  private static void place(
      int id,
      PackedMessages messages,
      AppendListener listener,
      long preparedAtMillis,
      Draft draft) {
    if (TopicPlanner.repeatsOneSince(id, messages, preparedAtMillis, draft)) {
      Original original = new Original.ByKey(messages.deduplicationKey().orElseThrow());
      draft.add(new MessageRepeated(position(id, original, draft), listener));
    } else {
      TopicPlanner.place(id, messages, listener, draft);
    }
  }

  /** Returns 0 if the store no longer knows the position. */
  private static long position(int id, Original original, Draft draft) {
    if (original instanceof Original.ByKey byKey) {
      return TopicPlanner.standing(id, byKey.deduplicationKey(), draft)
          .map(RepetitionRecord::position)
          .orElse(0L);
    }
    return original instanceof Original.BySequence bySequence
        ? position(id, bySequence.sequence(), draft)
        : ((Original.Stored) original).position();
  }

  private static long position(int id, ProducerSequence sequence, Draft draft) {
    return draft
        .topics()
        .producer(id, sequence.producer())
        .map(producer -> producer.position(sequence.sequence()))
        .orElse(0L);
  }

  /**
   * Retention may have removed the message meanwhile, and the group may then have been dropped too.
   */
  private static void acknowledge(int id, PromiseRecord record, Draft draft) {
    boolean there =
        draft
            .image()
            .topics()
            .group(id, record.name())
            .filter(group -> group.record().id() == record.groupId())
            .flatMap(group -> group.find(record.number()))
            .isPresent();
    if (there) {
      draft.add(
          new InFlightChanged(
              id, record.name(), record.groupId(), record.number(), Optional.empty()));
    }
    draft.outcome(there ? Status.APPLIED : Status.ABSENT, null);
  }
}
