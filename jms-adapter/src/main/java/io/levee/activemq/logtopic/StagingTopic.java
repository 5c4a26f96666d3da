package io.levee.activemq.logtopic;

import io.levee.activemq.access.PlainLogger;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicInfo;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;

/**
 * A log topic that holds the messages of one large transaction until it ends. The transaction
 * itself appends only a commit marker. If the marker is there, the messages are moved to their
 * topics in batches; otherwise they are dropped. Each batch commits together with a named reader's
 * position, so the move resumes after a crash.
 */
final class StagingTopic {

  private static final Logger LOG = PlainLogger.of(StagingTopic.class);
  private static final String PREFIX = "levee-staging://";
  private static final String READER = "published";
  private static final String COMMIT_MARKER = "committed";
  private static final String TARGET_HEADER = "topic";
  private static final int BATCH_MESSAGES = 1_000;

  private final String name;

  private StagingTopic(String name) {
    this.name = name;
  }

  /** The name ends with the XA branch, if any, which identifies it after a restart. */
  static StagingTopic create(MessageStore store, Optional<BranchId> branch) {
    String name = PREFIX + UUID.randomUUID() + branch.map(id -> "/" + id).orElse("");
    store.topics().create(name, TopicOptions.KEEP_ALL);
    return new StagingTopic(name);
  }

  /** All staging topics, oldest first. */
  static List<StagingTopic> list(MessageStore store) {
    return store.topics().list().stream()
        .filter(topic -> topic.name().startsWith(PREFIX))
        .sorted(Comparator.comparingLong(TopicInfo::createdAtMillis))
        .map(topic -> new StagingTopic(topic.name()))
        .toList();
  }

  void markAtCommit(StoreTransaction transaction) {
    transaction.append(name, TopicMessage.of(Bytes.EMPTY).withIdentity(COMMIT_MARKER));
  }

  /** Not synced: the transaction's prepare or commit syncs every earlier write. */
  void add(MessageStore store, String target, TopicMessage message) {
    TopicMessage staged = message.withHeader(TARGET_HEADER, Bytes.utf8(target));
    store.topics().get(name).append(List.of(staged), CommitDurability.BUFFERED);
  }

  /**
   * Publishes or discards the messages of a transaction that is no longer open.
   *
   * @return false if its branch is still in doubt
   */
  synchronized boolean resolve(MessageStore store) {
    if (store.topics().find(name).isEmpty()) {
      return true;
    }
    if (isInDoubt(store)) { // before the marker is read, because the branch may commit at any time
      return false;
    }
    if (store.topics().get(name).find(COMMIT_MARKER).isPresent()) {
      publish(store);
    }
    store.topics().drop(name);
    return true;
  }

  private boolean isInDoubt(MessageStore store) {
    int separator = name.indexOf('/', PREFIX.length());
    return separator >= 0
        && store
            .dtx()
            .find(BranchId.parse(name.substring(separator + 1)))
            .filter(branch -> branch.state() == BranchInfo.State.PREPARED)
            .isPresent();
  }

  private void publish(MessageStore store) {
    int limit = BATCH_MESSAGES;
    for (boolean more = true; more; ) {
      try {
        more = moveBatch(store, limit);
      } catch (StoreException e) {
        // The batch is too large, or a limit was lowered while the branch was in doubt.
        if (limit == 1 && e.code() == Code.TOPIC_MESSAGE_TOO_LARGE) {
          LOG.warn("Skipping a message of {} that its topic no longer retains", name, e);
          store.transact(skip -> skip.read(name, READER, 1));
        } else if (limit == 1 || e.category() != StoreException.Category.REFUSED) {
          throw e;
        }
        limit = 1;
      }
    }
  }

  /** A read returns at most 4 MiB, which bounds the batch. */
  private boolean moveBatch(MessageStore store, int limit) {
    StoreTransaction move = store.begin();
    move.useReserve();
    List<StoredTopicMessage> batch = move.read(name, READER, limit).messages();
    batch.stream()
        .map(StoredTopicMessage::message)
        .filter(staged -> staged.headers().containsKey(TARGET_HEADER))
        .forEach(staged -> appendToTarget(move, staged));
    move.commit(CommitDurability.BUFFERED);
    return !batch.isEmpty();
  }

  private static void appendToTarget(StoreTransaction move, TopicMessage staged) {
    Map<String, Bytes> headers = new HashMap<>(staged.headers());
    String target = headers.remove(TARGET_HEADER).toUtf8();
    move.append(
        target,
        new TopicMessage(
            staged.value(),
            staged.key(),
            headers,
            staged.identity(),
            staged.deduplicationKey(),
            staged.eventAtMillis(),
            staged.producerSequence()));
  }

  @Override
  public String toString() {
    return name;
  }
}
