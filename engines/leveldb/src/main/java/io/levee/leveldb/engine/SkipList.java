package io.levee.leveldb.engine;

import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * An insert-only map sorted by unsigned bytes, for one writer at a time and any number of lock-free
 * readers.
 *
 * <p>It remembers the last insert position for each key prefix. Keys with one prefix mostly arrive
 * in order, so an insert takes a few comparisons. With {@code ConcurrentSkipListMap}, which
 * searches from the top, inserts took almost half of the committer's samples in Java code.
 */
final class SkipList<V> {

  /** Each level has a quarter of the nodes of the one below. */
  private static final int LEVELS = 12;

  private static final int HINT_PREFIX_BYTES = 6;
  private static final int HINT_BITS = 11;

  /** An entry. */
  static final class Node<V> {
    private final byte[] key;
    private final AtomicReferenceArray<Node<V>> upper;
    private volatile Node<V> next;
    private volatile V value;

    private Node(byte[] key, int height) {
      this.key = key;
      this.upper = height == 1 ? null : new AtomicReferenceArray<>(height - 1);
    }

    byte[] key() {
      return key;
    }

    /** Null until the writer sets it. */
    V value() {
      return value;
    }

    void setValue(V value) {
      this.value = value;
    }

    /** The entry with the next key, or null. */
    Node<V> next() {
      return next;
    }

    private Node<V> next(int level) {
      return level == 0 ? next : upper.get(level - 1);
    }

    private void setNext(int level, Node<V> node) {
      if (level == 0) {
        next = node;
      } else {
        upper.lazySet(level - 1, node);
      }
    }
  }

  private final Node<V> head = new Node<>(null, LEVELS);

  /** By key prefix and level: the node after which the last search ended. Writer only. */
  @SuppressWarnings("unchecked")
  private final Node<V>[][] hints = (Node<V>[][]) new Node<?>[1 << HINT_BITS][];

  /** The entry of {@code key}; a new one without a value if there was none. For the writer. */
  Node<V> findOrInsert(byte[] key) {
    Node<V>[] before = hintsFor(key);
    int bits = ThreadLocalRandom.current().nextInt();
    int height = Math.min(LEVELS, 1 + Integer.numberOfTrailingZeros(bits) / 2);
    int top = height - 1;
    while (top < LEVELS && !isPlace(before[top], top, key)) {
      top++;
    }
    Node<V> node = top < LEVELS ? before[top] : head;
    for (int level = top - 1; level >= 0; level--) {
      node = lastBefore(node, level, key);
      before[level] = node;
    }
    Node<V> found = before[0].next;
    if (found == null || !Arrays.equals(found.key, key)) {
      found = new Node<>(key, height);
      for (int level = 0; level < height; level++) {
        found.setNext(level, before[level].next(level));
        before[level].setNext(level, found);
        before[level] = found;
      }
    }
    return found;
  }

  @SuppressWarnings("unchecked")
  private Node<V>[] hintsFor(byte[] key) {
    int hash = 0;
    for (int i = Math.min(key.length, HINT_PREFIX_BYTES) - 1; i >= 0; i--) {
      hash = (hash + key[i]) * 0x9E37_79B1;
    }
    int slot = hash >>> (Integer.SIZE - HINT_BITS);
    if (hints[slot] == null) {
      hints[slot] = (Node<V>[]) new Node<?>[LEVELS];
      Arrays.fill(hints[slot], head);
    }
    return hints[slot];
  }

  /** Whether {@code node} is the last one before {@code key} on its level. */
  private boolean isPlace(Node<V> node, int level, byte[] key) {
    return (node == head || isBefore(node, key)) && !isBefore(node.next(level), key);
  }

  private Node<V> lastBefore(Node<V> from, int level, byte[] key) {
    Node<V> node = from;
    for (Node<V> next = node.next(level); isBefore(next, key); next = node.next(level)) {
      node = next;
    }
    return node;
  }

  private static boolean isBefore(Node<?> node, byte[] key) {
    return node != null && Arrays.compareUnsigned(node.key, key) < 0;
  }

  /** The first entry at or after {@code key}, or null. */
  Node<V> ceiling(byte[] key) {
    Node<V> node = head;
    for (int level = LEVELS - 1; level > 0; level--) {
      node = lastBefore(node, level, key);
    }
    // Each link is read once: the writer may insert a lower key after the node meanwhile.
    do {
      node = node.next;
    } while (isBefore(node, key));
    return node;
  }
}
