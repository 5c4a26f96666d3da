package io.levee.activemq.schema;

import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.BranchInfo.State;
import io.levee.store.BranchOperation;
import io.levee.store.BranchOperation.Kind;
import io.levee.store.Bytes;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which {@linkplain BranchParts parts} belong to which in-doubt XA branch, their owner. A snapshot
 * from one pass over the store's branches.
 */
public final class PartIndex {

  private static final int PAGE = 1_000;

  private final MessageStore store;
  private final Map<Bytes, List<BranchInfo>> parts = new HashMap<>();
  private final Map<Bytes, BranchId> owners = new HashMap<>();

  public PartIndex(MessageStore store) {
    this.store = store;
    List<BranchInfo> branches = BranchParts.branches(store);
    for (BranchInfo branch : branches) {
      if (BranchParts.isPart(branch.id())) {
        parts.computeIfAbsent(branch.id().globalId(), key -> new ArrayList<>()).add(branch);
      }
    }
    for (BranchInfo branch : branches) {
      if (branch.state() == State.PREPARED && !partsOf(branch.id()).isEmpty()) {
        owners.put(BranchParts.keyOf(branch.id()), branch.id());
      }
    }
  }

  /** The parts of {@code owner}, in order; none for an ordinary branch. */
  public List<BranchInfo> partsOf(BranchId owner) {
    return parts.isEmpty() ? List.of() : parts.getOrDefault(BranchParts.keyOf(owner), List.of());
  }

  /** The owner of a part; empty if it has ended or never existed, or {@code id} is no part. */
  public Optional<BranchId> ownerOf(BranchId id) {
    return BranchParts.isPart(id)
        ? Optional.ofNullable(owners.get(id.globalId()))
        : Optional.empty();
  }

  /** Text to append to the description of a part or an owner; empty for other branches. */
  public String label(BranchId id) {
    if (BranchParts.isPart(id)) {
      return ", part %s of %s".formatted(BranchParts.numberOf(id), transactionOf(id));
    }
    int count = partsOf(id).size();
    return count == 0 ? "" : ", plus " + count + (count == 1 ? " part" : " parts");
  }

  private String transactionOf(BranchId part) {
    return ownerOf(part).map(owner -> "branch " + owner).orElse("a large transaction");
  }

  /** Throws for a part, whose own commit or rollback would split its transaction. */
  public void requireNotAPart(BranchId id) {
    if (BranchParts.isPart(id)) {
      throw partRefusal(id);
    }
  }

  /** Throws for a part of an in-doubt owner, whose record {@link #requireComplete} still needs. */
  public void requireForgettable(BranchId id) {
    if (ownerOf(id).isPresent()) {
      throw partRefusal(id);
    }
  }

  private StoreException partRefusal(BranchId part) {
    return new StoreException(
        Code.BRANCH_IN_DOUBT,
        "Branch %s is part %s of %s and cannot be resolved separately. %s"
            .formatted(
                part,
                BranchParts.numberOf(part),
                transactionOf(part),
                ownerOf(part).isPresent()
                    ? "Commit or roll back that branch; its parts follow."
                    : "The broker completes it by itself, at the latest when it next starts."));
  }

  /** Throws if a commit of the in-doubt branch {@code owner} is known to be partial. */
  public void requireComplete(BranchId owner) {
    Optional<StoreException> refusal = commitRefusal(owner);
    if (refusal.isPresent()) {
      throw refusal.get();
    }
  }

  /** Why {@link #requireComplete} throws, or empty. */
  public Optional<StoreException> commitRefusal(BranchId owner) {
    return loss(owner)
        .map(loss ->
            new StoreException(
                Code.BRANCH_IN_DOUBT,
                "Cannot commit branch %s, because %s. Roll it back with 'levee xa rollback'"
                        .formatted(owner, loss)
                    + " or the MBean's rollbackBranch, then repeat its work."));
  }

  private Optional<String> loss(BranchId owner) {
    List<BranchInfo> own = partsOf(owner);
    int markerWrites = markerWrites(owner);
    if (markerWrites == 0) {
      return own.stream().anyMatch(part -> part.state() == State.PREPARED)
          ? Optional.of("the record that commits its parts is lost")
          : Optional.empty();
    }
    if (own.isEmpty()) {
      return Optional.of("all its parts are lost");
    }
    for (int number = 1; number <= own.size(); number++) {
      BranchInfo part = own.get(number - 1);
      if (BranchParts.numberOf(part.id()) != number || part.state() == State.FORCED_ROLLBACK) {
        return Optional.of("its part " + number + " is lost or rolled back");
      }
    }
    return own.size() < markerWrites
        ? Optional.of("its part " + (own.size() + 1) + " is lost")
        : Optional.empty();
  }

  /** The least number of parts that {@code owner} was prepared with. */
  private int markerWrites(BranchId owner) {
    if (store.collections().find(BrokerCollections.PARTS).isEmpty()) {
      return 0;
    }
    int writes = 0;
    Page<BranchOperation> page = new Page<>(List.of(), true);
    int after = -1;
    while (page.more()) {
      try {
        page = store.dtx().operations(owner, after, PAGE);
      } catch (StoreException e) {
        if (e.code() != Code.CORRUPT) {
          throw e;
        }
        break; // a commit reports the damage, and a rollback needs a broker that starts
      }
      for (BranchOperation operation : page.items()) {
        if (operation.kind() == Kind.PUT && operation.place().equals(BrokerCollections.PARTS)) {
          writes++;
        }
        after = operation.ordinal();
      }
    }
    return writes;
  }
}
