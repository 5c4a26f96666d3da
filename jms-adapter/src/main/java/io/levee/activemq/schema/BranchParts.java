package io.levee.activemq.schema;

import static io.levee.activemq.schema.BrokerCollections.PARTS;

import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.BranchInfo.State;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.DtxStore.Vote;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreTransaction;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.ObjIntConsumer;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of a transaction whose single batch would not fit the heap, or would hold up a cluster.
 * Each part is prepared as a branch of the store. The transaction itself then only writes a marker,
 * in one phase or in two. The parts follow that marker, after a crash too: they commit if it is
 * there, and roll back if it is neither there nor in doubt.
 */
public final class BranchParts {

  /** The format id of a part's XID: "LVPT". */
  private static final int FORMAT = 0x4C565054;

  private static final Logger LOG = LoggerFactory.getLogger(BranchParts.class);
  private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,8}");
  private static final int PAGE = 1_000;

  private final MessageStore store;
  private final Bytes key; // of the marker, and the global id of the parts
  private StoreTransaction decision;
  private int count;

  private BranchParts(MessageStore store, Bytes key) {
    this.store = store;
    this.key = key;
  }

  /** The parts of the XA branch {@code owner}. */
  public static BranchParts of(MessageStore store, BranchId owner) {
    return new BranchParts(store, keyOf(owner));
  }

  /** The parts of a new transaction that commits in one phase. */
  public static BranchParts unnamed(MessageStore store) {
    return new BranchParts(store, Bytes.utf8(UUID.randomUUID().toString()));
  }

  /** Hashes the owner's XID, because a whole XID does not fit into a global id. */
  static Bytes keyOf(BranchId owner) {
    try {
      return Bytes.wrap(
          MessageDigest.getInstance("SHA-256").digest(Bytes.utf8(owner.toString()).toArray()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every JVM has SHA-256", e);
    }
  }

  /** Whether {@code id} names a part, which only {@link #finish} may end. */
  public static boolean isPart(BranchId id) {
    return id.formatId() == FORMAT && NUMBER.matcher(id.qualifier().toUtf8()).matches();
  }

  /** The number of a part, from 1. */
  public static int numberOf(BranchId part) {
    return Integer.parseInt(part.qualifier().toUtf8());
  }

  private BranchId id(int number) {
    return new BranchId(FORMAT, key, Bytes.utf8(Integer.toString(number)));
  }

  /** Clears what an earlier use of the XID has left, and returns the marker's transaction. */
  public StoreTransaction begin() {
    finish((receipt, number) -> {});
    if (store.collections().find(PARTS).isEmpty()) {
      store.collections().declare(PARTS);
    }
    decision = store.begin();
    return decision;
  }

  /**
   * Prepares the next part. Parts are numbered from 1.
   *
   * @return false if it changes nothing, and so has no number
   */
  public boolean add(StoreTransaction part) {
    boolean prepared = store.dtx().prepare(id(count + 1), part) == Vote.PREPARED;
    if (prepared) { // once for each part, so that an owner in doubt knows how many it has
      count++;
      decision.put(PARTS, key, Bytes.EMPTY);
    }
    return prepared;
  }

  /**
   * Commits or rolls back the remaining parts. The owner must have ended. After a failure, call it
   * again.
   *
   * @param announcement gets each receipt with its part's number, on the store's commit thread
   */
  public void finish(ObjIntConsumer<Receipt> announcement) {
    boolean committed =
        store.collections().find(PARTS).isPresent()
            && store.collections().get(PARTS, key).isPresent();
    for (BranchId part : inDoubt(store)) {
      if (!isPart(part) || !part.globalId().equals(key)) {
        continue;
      }
      if (committed) {
        int number = numberOf(part);
        store.dtx().commit(part, receipt -> announcement.accept(receipt, number));
      } else {
        store.dtx().rollback(part);
      }
    }
    if (committed) {
      removeMarker(store, key);
    }
  }

  private static void removeMarker(MessageStore store, Bytes key) {
    StoreTransaction removal = store.begin();
    removal.delete(PARTS, key);
    removal.commit(CommitDurability.BUFFERED);
  }

  /** Finishes the parts whose owner has ended or was never prepared. No commit may be running. */
  public static void recover(MessageStore store) {
    recover(store, Set.of(), (receipt, number) -> {});
  }

  /** The same, except for the parts of {@code owners}, which the caller will finish. */
  public static void recover(
      MessageStore store, Set<BranchId> owners, ObjIntConsumer<Receipt> announcement) {
    List<BranchId> branches = inDoubt(store);
    Set<Bytes> seen = new HashSet<>();
    owners.forEach(owner -> seen.add(keyOf(owner)));
    branches.stream().filter(id -> !isPart(id)).forEach(owner -> seen.add(keyOf(owner)));
    for (BranchId id : branches) {
      if (isPart(id) && seen.add(id.globalId())) {
        new BranchParts(store, id.globalId()).finish(announcement);
      }
    }
    removeMarkersExcept(store, seen);
  }

  /** A crash after the last part leaves its marker. That must not keep a broker from starting. */
  private static void removeMarkersExcept(MessageStore store, Set<Bytes> kept) {
    if (store.collections().find(PARTS).isEmpty()) {
      return;
    }
    try {
      for (Item marker : store.collections().browse(PARTS, ItemRequest.first(PAGE)).items()) {
        if (!kept.contains(marker.key())) {
          removeMarker(store, marker.key());
        }
      }
    } catch (StoreException e) {
      if (e.category() == Category.FATAL) {
        throw e;
      }
      LOG.warn("Cannot clean up {}; the next start retries: {}", PARTS, e.getMessage());
    }
  }

  private static List<BranchId> inDoubt(MessageStore store) {
    return branches(store).stream()
        .filter(branch -> branch.state() == State.PREPARED)
        .map(BranchInfo::id)
        .toList();
  }

  /** All branches of the store, in the order of their prepares. */
  public static List<BranchInfo> branches(MessageStore store) {
    List<BranchInfo> all = new ArrayList<>();
    Page<BranchInfo> page = new Page<>(List.of(), true);
    while (page.more()) {
      page = store.dtx().list(all.isEmpty() ? 0 : all.getLast().number(), PAGE);
      all.addAll(page.items());
    }
    return all;
  }
}
