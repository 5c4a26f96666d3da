package io.levee.leveldb.tools.repair;

import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PackedMessages;
import io.levee.leveldb.key.PromiseRecord;
import io.levee.leveldb.key.TopicProducerRecord;
import io.levee.leveldb.key.TopicRecord;
import io.levee.leveldb.tools.repair.context.BranchSurvey;
import io.levee.leveldb.tools.repair.context.TargetWriter;
import io.levee.leveldb.tools.repair.topic.PackCopier;
import io.levee.store.BranchOperation.Kind;
import io.levee.store.Bytes;
import io.levee.store.topic.TopicMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Adapts a branch's operations on collections and log topics to the new store. A commit checks
 * nothing, so an operation that came back must not repeat an identity or a delayed message.
 */
final class PromiseFilter {

  private final TargetWriter target;
  private final Map<Bytes, Long> claimedBy;
  private final long branch;

  /**
   * A filter for one branch. Everything but the branches must have been flushed to {@code target}.
   *
   * @param claimedBy the branch that will write each key; shared by all filters
   */
  PromiseFilter(TargetWriter target, long branch, Map<Bytes, Long> claimedBy) {
    this.branch = branch;
    this.claimedBy = claimedBy;
    this.target = target;
  }

  /** The operation for the new store; empty if it cannot be committed there. */
  Optional<PromiseRecord> adapt(PromiseRecord promise) {
    int id = promise.placeId();
    if (BranchSurvey.isInCollection(promise)) {
      return Optional.of(promise).filter(any -> target.contains(Keys.collection(id)));
    }
    return target
        .find(Keys.topic(id), TopicRecord::fromBytes)
        .flatMap(topic ->
            switch (promise.kind()) {
              case READ -> Optional.of(promise).filter(read -> read.number() <= topic.last());
              case APPEND -> Optional.of(append(promise));
              case APPEND_LATER, CANCEL_DELAYED -> delayed(promise);
              default -> Optional.of(promise);
            });
  }

  private PromiseRecord append(PromiseRecord promise) {
    int id = promise.placeId();
    List<TopicMessage> before = promise.messages();
    List<TopicMessage> after =
        before.stream()
            .filter(message -> !wasAppended(id, message))
            .map(message -> withFreeIdentity(id, message))
            .toList();
    return after.equals(before)
        ? promise
        : PromiseRecord.append(id, after.isEmpty() ? List.of() : PackedMessages.of(after));
  }

  private boolean wasAppended(int id, TopicMessage message) {
    return message
        .producerSequence()
        .flatMap(own ->
            target
                .find(Keys.topicProducer(id, own.producer()), TopicProducerRecord::fromBytes)
                .filter(known -> known.lastSequence() >= own.sequence()))
        .isPresent();
  }

  private Optional<PromiseRecord> delayed(PromiseRecord promise) {
    int id = promise.placeId();
    Optional<TopicMessage> message = promise.messages().stream().findFirst();
    if (message.isEmpty()) {
      return Optional.of(promise);
    }
    if (isTaken(promise.key().toArray())) {
      // A cancellation without the message removes it at the commit, and a rollback leaves it.
      return promise.kind() == Kind.CANCEL_DELAYED
          ? Optional.of(PromiseRecord.delayed(promise.kind(), id, promise.due(), Optional.empty()))
          : Optional.empty();
    }
    TopicMessage adapted = withFreeIdentity(id, message.get());
    return Optional.of(
        adapted.equals(message.get())
            ? promise
            : PromiseRecord.delayed(
                promise.kind(),
                id,
                promise.due(),
                Optional.of(PackedMessages.of(List.of(adapted)).get(0))));
  }

  /** Claims the key for this branch if it is free. */
  private boolean isTaken(byte[] key) {
    return target.contains(key)
        || claimedBy.computeIfAbsent(Bytes.wrap(key), free -> branch) != branch;
  }

  private TopicMessage withFreeIdentity(int id, TopicMessage message) {
    boolean taken =
        message
            .identity()
            .map(identity -> Keys.topicIdentity(id, identity))
            .filter(this::isTaken)
            .isPresent();
    return taken ? PackCopier.withoutIdentity(message) : message;
  }
}
