package io.levee.leveldb.transaction;

import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.Intent.Settling;
import io.levee.leveldb.key.InFlightRecord;
import io.levee.leveldb.topic.ReaderPositions;
import io.levee.leveldb.topic.StoredGroup;
import io.levee.leveldb.topic.StoredTopics;
import io.levee.store.Bytes;
import io.levee.store.Collections;
import io.levee.store.topic.Seek;
import io.levee.store.topic.TopicPage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The read set of one transaction. Its commit fails if another transaction has changed any of it.
 * Not thread-safe.
 */
final class TransactionReads {

  private record Key(String collection, Bytes key) {}

  private record Settled(String topic, String group, long position) {}

  private final StoredTopics topics;
  private final Collections collections;
  private final Consumer<Intent> expectations;
  private final ReaderPositions readers;
  private final Map<Key, Optional<Bytes>> values = new HashMap<>();
  private final Set<Settled> settled = new HashSet<>();
  private int writesSeen;

  /**
   * Creates an empty read set. {@code expectations} receives the checks that the commit must make
   * first.
   */
  TransactionReads(StoredTopics topics, Collections collections, Consumer<Intent> expectations) {
    this.topics = topics;
    this.collections = collections;
    this.expectations = expectations;
    this.readers = new ReaderPositions(topics, expectations);
  }

  TopicPage read(String topic, String reader, int limit) {
    return readers.read(topic, reader, limit);
  }

  void seek(String topic, String reader, Seek to) {
    readers.seek(topic, reader, to);
  }

  /**
   * Returns the intents that settle the given messages, except those that are not in flight or that
   * {@code writes} already settle.
   */
  List<Intent.SettleDeliveries> inFlight(
      String topic, String group, List<Long> positions, List<Intent> writes) {
    follow(writes);
    return topics.reading(
        topic,
        view -> {
          int groupId = StoredGroup.state(view, group).record().id();
          List<Intent.SettleDeliveries> settling = new ArrayList<>();
          for (long position : new LinkedHashSet<>(positions)) {
            if (!settled.contains(new Settled(topic, group, position))) {
              topics
                  .pages()
                  .inFlight(view, groupId, position)
                  .map(now -> settling(topic, group, groupId, position, now))
                  .ifPresent(settling::add);
            }
          }
          return settling;
        });
  }

  /** Returns an intent that applies only to the delivery that is in flight now. */
  private static Intent.SettleDeliveries settling(
      String topic, String group, int groupId, long position, InFlightRecord now) {
    return new Intent.SettleDeliveries(
        topic,
        group,
        List.of(position),
        groupId,
        now.deliveries(),
        true,
        Settling.ACKNOWLEDGE,
        0,
        counted -> {});
  }

  /** Returns the value of a key after {@code writes}, the transaction's writes so far. */
  Optional<Bytes> get(String collection, Bytes key, List<Intent> writes) {
    follow(writes);
    return values.computeIfAbsent(new Key(collection, key), this::read);
  }

  private Optional<Bytes> read(Key read) {
    Optional<Bytes> value = collections.get(read.collection(), read.key());
    expectations.accept(new Intent.Expect(read.collection(), read.key(), value));
    return value;
  }

  private void follow(List<Intent> writes) {
    for (Intent write : writes.subList(writesSeen, writes.size())) {
      if (write instanceof Intent.Put put) {
        values.put(new Key(put.collection(), put.key()), Optional.of(put.value()));
      } else if (write instanceof Intent.Delete delete) {
        values.put(new Key(delete.collection(), delete.key()), Optional.empty());
      } else if (write instanceof Intent.SettleDeliveries settle) {
        settled.add(new Settled(settle.topic(), settle.group(), settle.positions().get(0)));
      }
    }
    writesSeen = writes.size();
  }
}
