package io.levee.activemq.logtopic;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A thread-safe set that compares by identity and does not keep its elements alive. */
public final class WeakIdentitySet<T> {

  private final Set<Reference<?>> keys = ConcurrentHashMap.newKeySet();
  private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

  public void add(T element) {
    dropCollected();
    keys.add(new Key(element, collected));
  }

  /** Allocates nothing while the set is empty. */
  public boolean contains(T element) {
    if (keys.isEmpty()) {
      return false;
    }
    dropCollected();
    return keys.contains(new Key(element, null));
  }

  private void dropCollected() {
    for (Reference<?> key = collected.poll(); key != null; key = collected.poll()) {
      keys.remove(key);
    }
  }

  boolean remove(T element) {
    return keys.remove(new Key(element, null));
  }

  private static final class Key extends WeakReference<Object> {
    private final int hash;

    Key(Object element, ReferenceQueue<Object> queue) {
      super(element, queue);
      hash = System.identityHashCode(element);
    }

    @Override
    public boolean equals(Object other) {
      Object element = get();
      return this == other
          || (element != null && other instanceof Key key && key.refersTo(element));
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }
}
