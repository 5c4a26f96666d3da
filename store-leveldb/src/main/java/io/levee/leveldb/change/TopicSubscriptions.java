package io.levee.leveldb.change;

import io.levee.store.Bytes;
import java.util.Collection;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The subscriptions of one JMS topic. Each settlement must find out whether another subscription
 * still needs the message. The one that matched last time nearly always matches again, so the
 * search starts there. Over a message's life, each subscription is then checked about once, however
 * many there are. Used only under the writer lock.
 */
final class TopicSubscriptions {

  private final NavigableMap<Bytes, SubscriptionImage> byName = new TreeMap<>();
  private Bytes lastFound; // a hint; it need not exist any more

  Optional<SubscriptionImage> find(Bytes name) {
    return Optional.ofNullable(byName.get(name));
  }

  /** All of them, in the order of their names. */
  Collection<SubscriptionImage> all() {
    return Collections.unmodifiableCollection(byName.values());
  }

  void put(SubscriptionImage subscription) {
    byName.put(subscription.name(), subscription);
  }

  void remove(Bytes name) {
    byName.remove(name);
  }

  /** Whether {@code wanted} holds for any of them. */
  boolean any(Predicate<SubscriptionImage> wanted) {
    if (lastFound == null) {
      return find(byName.values(), wanted);
    }
    Bytes from = lastFound;
    return find(byName.tailMap(from, true).values(), wanted)
        || find(byName.headMap(from, false).values(), wanted);
  }

  private boolean find(Collection<SubscriptionImage> some, Predicate<SubscriptionImage> wanted) {
    for (SubscriptionImage each : some) {
      if (wanted.test(each)) {
        lastFound = each.name();
        return true;
      }
    }
    return false;
  }
}
