package io.levee.leveldb.topic;

import io.levee.leveldb.change.AppendListener;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.Commit;
import io.levee.leveldb.key.PackedMessages;
import io.levee.store.CommitDurability;
import io.levee.store.topic.Appended;
import io.levee.store.topic.TopicMessage;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Receives the positions of appended messages from the writer, and gives them to the caller after
 * the commit.
 */
public final class PendingAppend implements Appended, AppendListener {

  private final SortedMap<Integer, Long> repeated = new TreeMap<>();
  private boolean committed;
  private int told;
  private long first;
  private long last;

  /** Encodes the messages on the calling thread and returns the intent that appends them. */
  public Intent.Append intent(String topic, List<TopicMessage> messages) {
    if (messages.isEmpty()) {
      throw new IllegalArgumentException("Cannot append an empty list of messages");
    }
    Objects.requireNonNull(topic, "topic");
    return new Intent.Append(topic, PackedMessages.of(messages), this);
  }

  /** Returns a commit that contains only this append. */
  Commit commit(String topic, List<TopicMessage> messages, CommitDurability durability) {
    return new Commit(List.of(intent(topic, messages)), durability, receipt -> committed());
  }

  /** Called once for each pack, in order. */
  @Override
  public synchronized void appended(long firstOfPack, long lastOfPack) {
    first = first == 0 ? firstOfPack : first;
    last = lastOfPack;
    told += (int) (lastOfPack - firstOfPack + 1);
  }

  @Override
  public synchronized void repeated(long position) {
    repeated.put(told, position);
    told++;
  }

  @Override
  public synchronized void committed() {
    committed = true;
  }

  @Override
  public synchronized long first() {
    requireTold();
    return first;
  }

  @Override
  public synchronized long last() {
    requireTold();
    return last;
  }

  @Override
  public synchronized SortedMap<Integer, Long> repeated() {
    requireTold();
    return Collections.unmodifiableSortedMap(repeated);
  }

  private void requireTold() {
    if (!committed) {
      throw new IllegalStateException(
          "The messages have no position: their transaction has not committed or was rejected");
    }
  }
}
