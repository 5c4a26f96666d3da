package io.levee.narayana.recovery;

import io.levee.store.BranchOperation;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.worker.ConsumerLog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.transaction.xa.Xid;

/** Which store each name stands for. Its id is logged, as a database's location is. */
public final class StoreIds {

  private static final String PREFIX = "levee-store-1 ";

  private final Map<String, String> logged = new ConcurrentHashMap<>();
  private final Map<String, MessageStore> stores = new ConcurrentHashMap<>();

  StoreIds() {}

  /** Call it before the store takes part in a scan. */
  public void register(String name, MessageStore store) {
    Optional<String> id = Optional.empty();
    try {
      id = store.dtx().storeId();
    } catch (StoreException e) {
      ConsumerLog.warn("Cannot read the id of the store %s.".formatted(name), e);
    }
    id.ifPresentOrElse(known -> logged.put(name, PREFIX + known), () -> logged.remove(name));
    stores.put(name, store);
  }

  /** Returns false if a prepared branch only acknowledges, and so need not wait for a database. */
  public static boolean publishes(MessageStore store, Xid branch) {
    try {
      List<BranchOperation> first =
          store.dtx().operations(InDoubtSurvey.idOf(branch), -1, 2).items();
      return first.size() != 1 || first.get(0).kind() != BranchOperation.Kind.ACKNOWLEDGE;
    } catch (StoreException reportedByItsCommit) {
      return true;
    }
  }

  /** Also returns false if {@code name} is not a store. */
  boolean publishes(String name, Xid branch) {
    return find(name).filter(store -> publishes(store, branch)).isPresent();
  }

  /** Returns whether {@code name} is a working store that no longer has the branch. */
  boolean hasCompleted(String name, Xid branch) {
    try {
      return find(name)
          .filter(store -> store.dtx().find(InDoubtSurvey.idOf(branch)).isEmpty())
          .isPresent();
    } catch (StoreException reportedByTheScan) {
      return false;
    }
  }

  private Optional<MessageStore> find(String name) {
    return Optional.ofNullable(name).map(stores::get);
  }

  /** {@code name} is null for a resource without one. */
  Optional<String> loggedForm(String name) {
    return Optional.ofNullable(name).map(logged::get);
  }

  /** Returns what to do if {@code name} is no longer the store that an entry has logged. */
  Optional<String> mismatch(String name, String entry) {
    return loggedForm(name)
        .filter(now -> entry != null && entry.startsWith(PREFIX) && !entry.equals(now))
        .map(now ->
            ("it was prepared in the store with the id %s, but that name now has the store %s."
                    + " Start the program with the earlier store's directory.")
                .formatted(entry.substring(PREFIX.length()), now.substring(PREFIX.length())));
  }
}
