package io.levee.store;

import java.util.List;
import java.util.Optional;

/**
 * Collections: a program's own keys and values, in the order of the keys. They are changed in a
 * {@link StoreTransaction}, together with messages that are stored and {@linkplain
 * StoreTransaction#consume consumed}; so a message has its effect once, and is gone then.
 */
public interface Collections {

  /**
   * Declares a collection, durably. Declaring it again does nothing. The disk reserve does not
   * refuse it, so that a transaction that {@linkplain StoreTransaction#useWholeReserve may use the
   * reserve} can put the first item.
   *
   * @throws StoreException {@code NAME_TOO_LONG}
   */
  CollectionInfo declare(String name);

  /**
   * Removes a collection with all its items, durably and at once whatever their number; disk space
   * is given back in the background.
   *
   * @return whether there was one
   */
  boolean remove(String name);

  /** The collection of that name, or empty when it is not declared. Costs no disk access. */
  Optional<CollectionInfo> find(String name);

  /** All collections in the order of their names. Costs no disk access. */
  List<CollectionInfo> list();

  /**
   * The value of a key, or empty when there is none. One that is just being committed may be seen a
   * moment before it is durable; a decision that must not rest on that is made in a {@linkplain
   * StoreTransaction#get transaction}.
   *
   * @throws StoreException {@code UNKNOWN_COLLECTION}
   */
  Optional<Bytes> get(String collection, Bytes key);

  /**
   * A page of items in the order of their keys, all of one committed state. The next page starts
   * {@linkplain ItemRequest#after after} the last key of this one.
   *
   * <p>A page walks over what was deleted at its beginning until the store has given that space
   * back. Who takes the first items again and again does well to start from the last one taken.
   *
   * @throws StoreException {@code UNKNOWN_COLLECTION}
   */
  Page<Item> browse(String collection, ItemRequest request);
}
