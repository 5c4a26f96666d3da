package io.levee.activemq.replay;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A thread-safe set that compares by identity and does not keep its elements alive. */
final class WeakIdentitySet<T> {

  private final Set<Reference<?>> keys = ConcurrentHashMap.newKeySet();
  private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

  void add(T element) {
    for (Reference<?> key = collected.poll(); key != null; key = collected.poll()) {
      keys.remove(key);
    }
    keys.add(new Key(element, collected));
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
