package io.levee.leveldb.change;

import io.levee.leveldb.change.BranchImage.Held;
import io.levee.leveldb.change.BranchImage.Promised;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Position;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The XA branches in the image: by id, in prepare order, by locked position, and counted per
 * destination. Used only under the writer lock, and by recovery before the first commit.
 */
public final class BranchTable {

  private record Settlement(int subscriptionId, long sequence) implements Comparable<Settlement> {
    @Override
    public int compareTo(Settlement other) {
      int bySubscription = Integer.compare(subscriptionId, other.subscriptionId);
      return bySubscription != 0 ? bySubscription : Long.compare(sequence, other.sequence);
    }
  }

  private final TreeMap<Long, BranchImage> byNumber = new TreeMap<>();
  private final Map<BranchId, BranchImage> byId = new HashMap<>();
  private final Map<Position, BranchImage> holders = new HashMap<>();
  private final TreeMap<Settlement, BranchImage> settling = new TreeMap<>();
  private final Map<Integer, NavigableMap<Long, BranchImage>> needing = new HashMap<>();
  private final Map<Bytes, BranchImage> writers = new HashMap<>();
  private final Map<Bytes, NavigableMap<Long, BranchImage>> readers = new HashMap<>();
  private final PreparedCache prepared = new PreparedCache();
  private long nextNumber = 1;

  /** The messages of recently prepared branches. */
  public PreparedCache prepared() {
    return prepared;
  }

  /** The branch of that name. */
  public Optional<BranchImage> find(BranchId id) {
    return Optional.ofNullable(byId.get(id));
  }

  /** Returns the branch that has locked the message at {@code position} for all consumers. */
  public Optional<BranchImage> holderOf(Position position) {
    return Optional.ofNullable(holders.get(position));
  }

  /** Returns the branch that will write a store key, or the first that has read it. */
  public Optional<BranchImage> holderOf(byte[] key) {
    return writerOf(key)
        .or(() ->
            readers.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(readers.get(Bytes.wrap(key)))
                    .map(all -> all.firstEntry().getValue()));
  }

  /** The branch that will write a key of the store. */
  public Optional<BranchImage> writerOf(byte[] key) {
    return writers.isEmpty() ? Optional.empty() : Optional.ofNullable(writers.get(Bytes.wrap(key)));
  }

  /**
   * Returns a branch with an operation on the given collection or log topic. Scans all branches.
   */
  public Optional<BranchImage> needing(boolean collection, int placeId) {
    return byNumber.values().stream()
        .filter(branch -> branch.needs(collection, placeId))
        .findFirst();
  }

  /** The branch that will settle a message for a subscription. */
  public Optional<BranchImage> holderOf(SubscriptionImage subscription, long sequence) {
    return Optional.ofNullable(settling.get(new Settlement(subscription.id(), sequence)));
  }

  /**
   * Returns a branch that will settle a message for the subscription, even if that message is gone.
   * The branch refers to the subscription until it ends.
   */
  public Optional<BranchImage> settlingFor(SubscriptionImage subscription) {
    return Optional.ofNullable(settling.ceilingEntry(new Settlement(subscription.id(), 0)))
        .filter(first -> first.getKey().subscriptionId() == subscription.id())
        .map(Map.Entry::getValue);
  }

  /** The first of the branches that need a destination. */
  public Optional<BranchImage> firstNeeding(int destinationId) {
    NavigableMap<Long, BranchImage> all = needing.get(destinationId);
    return all == null ? Optional.empty() : Optional.of(all.firstEntry().getValue());
  }

  /** How many branches need a destination. */
  public int countNeeding(int destinationId) {
    NavigableMap<Long, BranchImage> all = needing.get(destinationId);
    return all == null ? 0 : all.size();
  }

  /** The number of the next branch. */
  public long nextNumber() {
    return nextNumber;
  }

  Collection<BranchImage> all() {
    return byNumber.values();
  }

  void add(BranchImage branch) {
    nextNumber = Math.max(nextNumber, branch.number() + 1);
    byNumber.put(branch.number(), branch);
    byId.put(branch.record().id(), branch);
    for (int destinationId : branch.record().destinations()) {
      addTo(needing, destinationId, branch);
    }
    for (Promised promised : branch.promises().values()) {
      for (Bytes key : promised.heldKeys()) {
        if (promised.onlyReads()) {
          addTo(readers, key, branch);
        } else {
          writers.put(key, branch);
        }
      }
    }
    for (Held held : branch.holds().values()) {
      held.subscription()
          .ifPresentOrElse(
              subscription -> {
                long sequence = held.record().position().sequence();
                subscription.hold(sequence, held.record().bytes());
                settling.put(new Settlement(subscription.id(), sequence), branch);
              },
              () -> holders.put(held.record().position(), branch));
    }
  }

  void remove(BranchImage branch) {
    byNumber.remove(branch.number());
    prepared.remove(branch);
    byId.remove(branch.record().id());
    for (int destinationId : branch.record().destinations()) {
      removeFrom(needing, destinationId, branch);
    }
    for (Promised promised : branch.promises().values()) {
      for (Bytes key : promised.heldKeys()) {
        if (promised.onlyReads()) {
          removeFrom(readers, key, branch);
        } else {
          writers.remove(key);
        }
      }
    }
    for (Held held : branch.holds().values()) {
      held.subscription()
          .ifPresentOrElse(
              subscription -> {
                long sequence = held.record().position().sequence();
                subscription.release(sequence);
                settling.remove(new Settlement(subscription.id(), sequence));
              },
              () -> holders.remove(held.record().position()));
    }
  }

  private static <K> void addTo(
      Map<K, NavigableMap<Long, BranchImage>> all, K key, BranchImage branch) {
    all.computeIfAbsent(key, none -> new TreeMap<>()).put(branch.number(), branch);
  }

  private static <K> void removeFrom(
      Map<K, NavigableMap<Long, BranchImage>> all, K key, BranchImage branch) {
    all.computeIfPresent(
        key,
        (same, branches) -> {
          branches.remove(branch.number());
          return branches.isEmpty() ? null : branches;
        });
  }
}
