package io.levee.leveldb.change;

import io.levee.leveldb.key.CollectionRecord;
import io.levee.leveldb.key.ItemRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Marker;
import io.levee.store.Bytes;
import java.util.Optional;

/** The changes to collections and their items. */
public sealed interface CollectionChange extends Change {

  /**
   * A collection was created. Writes a fence key after it, and the fence that precedes all
   * collections.
   *
   * @param id its id
   * @param record its name and counters
   */
  record CollectionDeclared(int id, CollectionRecord record) implements CollectionChange {

    @Override
    public void writeTo(WriteSet out) {
      for (byte[] fence : new byte[][] {Keys.itemFence(0), Keys.itemFence(id)}) {
        out.put(fence, Marker.toBytes(fence));
      }
    }

    @Override
    public void applyTo(Image image) {
      image.collections().declare(id, record);
    }
  }

  /**
   * A key of a collection was set or deleted.
   *
   * @param collectionId the collection
   * @param userKey the key
   * @param value its value, or empty when it has none now
   * @param moreCount by how much the number of items changes: -1, 0 or 1
   * @param moreBytes by how much their bytes change
   */
  record ItemReplaced(
      int collectionId, Bytes userKey, Optional<ItemRecord> value, int moreCount, long moreBytes)
      implements CollectionChange {

    @Override
    public void writeTo(WriteSet out) {
      byte[] key = Keys.item(collectionId, userKey);
      value.ifPresentOrElse(record -> out.put(key, record.toBytes(key)), () -> out.delete(key));
    }

    @Override
    public void applyTo(Image image) {
      image.collections().count(collectionId, moreCount, moreBytes);
    }
  }

  /**
   * A collection was removed. Its name is free at once, and its items are erased later.
   *
   * @param id its id
   */
  record CollectionRemoved(int id) implements CollectionChange {

    /** Only its counters change. */
    @Override
    public void writeTo(WriteSet out) {}

    @Override
    public void applyTo(Image image) {
      image.collections().remove(id);
    }
  }

  /**
   * An item of a removed collection was erased from disk. The counters already exclude it.
   *
   * @param collectionId the collection
   * @param userKey the key
   */
  record ItemErased(int collectionId, Bytes userKey) implements CollectionChange {

    @Override
    public void writeTo(WriteSet out) {
      out.delete(Keys.item(collectionId, userKey));
    }

    @Override
    public void applyTo(Image image) {}
  }

  /**
   * The last records of a removed collection were erased.
   *
   * @param id its id
   */
  record CollectionForgotten(int id) implements CollectionChange {

    @Override
    public void writeTo(WriteSet out) {
      out.delete(Keys.itemFence(id));
    }

    @Override
    public void applyTo(Image image) {
      image.collections().forget(id);
    }
  }
}
