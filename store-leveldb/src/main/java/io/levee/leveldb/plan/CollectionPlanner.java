package io.levee.leveldb.plan;

import io.levee.leveldb.change.CollectionChange.CollectionDeclared;
import io.levee.leveldb.change.CollectionChange.CollectionForgotten;
import io.levee.leveldb.change.CollectionChange.CollectionRemoved;
import io.levee.leveldb.change.CollectionChange.ItemErased;
import io.levee.leveldb.change.CollectionChange.ItemReplaced;
import io.levee.leveldb.change.CollectionTable;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.key.CollectionRecord;
import io.levee.leveldb.key.ItemRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.leveldb.plan.draft.Limits;
import io.levee.store.Bytes;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.Optional;

/** Collections and their items. */
final class CollectionPlanner {

  private CollectionPlanner() {}

  static void declare(Intent.DeclareCollection intent, Draft draft) {
    CollectionTable collections = draft.image().collections();
    boolean exists = collections.find(intent.name()).isPresent();
    if (!exists) {
      draft.limits().checkLength("collection name", Bytes.utf8(intent.name()));
      CollectionRecord record = CollectionRecord.empty(intent.name(), draft.nowMillis());
      draft.add(new CollectionDeclared(collections.nextId(), record));
    }
    draft.outcome(exists ? Status.ABSENT : Status.APPLIED, null);
  }

  static void remove(Intent.RemoveCollection intent, Draft draft) {
    Optional<Integer> found = draft.image().collections().find(intent.name());
    found.ifPresent(id -> {
      draft.requireUnneeded(true, id, "collection " + intent.name());
      draft.add(new CollectionRemoved(id));
    });
    draft.outcome(found.isPresent() ? Status.APPLIED : Status.ABSENT, null);
  }

  static void put(Intent.Put intent, Draft draft) {
    int id = check(intent, draft);
    put(id, intent.key(), intent.value(), draft);
  }

  /** Checks that the item can be put, and returns the collection's id. */
  static int check(Intent.Put intent, Draft draft) {
    final int id = require(intent.collection(), draft);
    draft.limits().checkLength("collection key", intent.key());
    checkSize(intent, draft.limits());
    requireFree(id, intent.collection(), intent.key(), draft);
    return id;
  }

  static void put(int id, Bytes key, Bytes value, Draft draft) {
    long bytes = (long) key.size() + value.size();
    long before = storedBytes(id, key, draft);
    draft.add(
        new ItemReplaced(
            id, key, Optional.of(new ItemRecord(value)), before == 0 ? 1 : 0, bytes - before));
    draft.outcome(Status.APPLIED, null);
  }

  /** Throws if a prepared branch has locked the item. */
  private static void requireFree(int id, String collection, Bytes key, Draft draft) {
    draft.requireFree(Keys.item(id, key), "key " + key + " of collection " + collection);
  }

  private static void checkSize(Intent.Put intent, Limits limits) {
    if (intent.value().size() > limits.maxValueBytes()) {
      throw new StoreException(
          Code.VALUE_TOO_LARGE,
          "Cannot store a value of %d bytes in collection %s: the limit is %d bytes."
              .formatted(intent.value().size(), intent.collection(), limits.maxValueBytes()));
    }
  }

  static void delete(Intent.Delete intent, Draft draft) {
    delete(check(intent, draft), intent.key(), draft);
  }

  /** Checks that the item can be deleted, and returns the collection's id. */
  static int check(Intent.Delete intent, Draft draft) {
    int id = require(intent.collection(), draft);
    requireFree(id, intent.collection(), intent.key(), draft);
    return id;
  }

  static void delete(int id, Bytes key, Draft draft) {
    long before = storedBytes(id, key, draft);
    if (before > 0) {
      draft.add(new ItemReplaced(id, key, Optional.empty(), -1, -before));
    }
    draft.outcome(before > 0 ? Status.APPLIED : Status.ABSENT, null);
  }

  /** Throws if a value that the transaction read has changed. A read has no outcome of its own. */
  static int expect(Intent.Expect intent, Draft draft) {
    int id = require(intent.collection(), draft);
    byte[] key = Keys.item(id, intent.key());
    Optional<Bytes> now = draft.get(key).map(stored -> ItemRecord.fromBytes(key, stored).value());
    if (!now.equals(intent.value())) {
      throw new StoreException(
          Code.CONFLICT,
          ("Another transaction changed key %s of collection %s after this one read it."
                  + " Retry the transaction.")
              .formatted(intent.key(), intent.collection()));
    }
    return id;
  }

  static void erase(Intent.EraseItems intent, Draft draft) {
    boolean there = draft.image().collections().contains(intent.collectionId());
    if (there) {
      intent.keys().forEach(key -> draft.add(new ItemErased(intent.collectionId(), key)));
      if (intent.done()) {
        draft.add(new CollectionForgotten(intent.collectionId()));
      }
    }
    draft.outcome(there ? Status.APPLIED : Status.ABSENT, null);
  }

  private static int require(String collection, Draft draft) {
    return draft
        .image()
        .collections()
        .find(collection)
        .orElseThrow(() ->
            new StoreException(
                Code.UNKNOWN_COLLECTION,
                "Collection " + collection + " does not exist. Create it first."));
  }

  /** Replacing an item needs its old size, so the item must be readable. */
  static void requireReadable(int id, Bytes key, Draft draft) {
    var _ = storedBytes(id, key, draft);
  }

  /** Returns the counted bytes of the stored item. 0 means absent, because a key always counts. */
  private static long storedBytes(int id, Bytes userKey, Draft draft) {
    byte[] key = Keys.item(id, userKey);
    return draft.get(key).map(stored -> ItemRecord.countedBytes(key, stored)).orElse(0L);
  }
}
