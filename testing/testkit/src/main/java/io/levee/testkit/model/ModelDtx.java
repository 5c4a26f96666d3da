package io.levee.testkit.model;

import static io.levee.store.StoreException.Code.BRANCH_EXISTS;
import static io.levee.store.StoreException.Code.BRANCH_FORCED;
import static io.levee.store.StoreException.Code.BRANCH_IN_DOUBT;
import static io.levee.store.StoreException.Code.UNKNOWN_BRANCH;

import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.BranchInfo.State;
import io.levee.store.BranchOperation;
import io.levee.store.BranchOperation.Kind;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DtxStore;
import io.levee.store.Page;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.Receipt.Outcome;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** The branches of the model. */
final class ModelDtx implements DtxStore {

  private final ModelStore model;

  ModelDtx(ModelStore model) {
    this.model = model;
  }

  @Override
  public Vote prepare(BranchId branch, StoreTransaction work) {
    List<ModelTransaction.Operation> operations = ((ModelTransaction) work).endForPrepare(model);
    return model.change(next -> prepare(next, branch, operations));
  }

  private Vote prepare(
      ModelState next, BranchId branch, List<ModelTransaction.Operation> operations) {
    if (next.find(branch).isPresent()) {
      throw new StoreException(BRANCH_EXISTS, "XA branch " + branch + " already exists");
    }
    ModelPrepare prepare = new ModelPrepare(next, model);
    for (ModelTransaction.Operation operation : operations) {
      operation.promise().accept(prepare);
      prepare.next();
    }
    if (prepare.promises().values().stream()
        .allMatch(each -> each.operation().kind() == Kind.EXPECT)) {
      return Vote.READ_ONLY;
    }
    next.lastBranchNumber++;
    next.branches.put(
        next.lastBranchNumber,
        new ModelBranch(
            branch,
            next.lastBranchNumber,
            State.PREPARED,
            model.nowMillis(),
            0,
            operations.size(),
            prepare.promises()));
    return Vote.PREPARED;
  }

  @Override
  public Vote prepare(BranchId branch, StoreTransaction work, String owner) {
    throw new UnsupportedOperationException("The model stores no branch owners");
  }

  @Override
  public Optional<String> owner(BranchId branch) {
    return Optional.empty();
  }

  @Override
  public Optional<String> storeId() {
    return Optional.empty();
  }

  @Override
  public Receipt commit(BranchId branch, Consumer<Receipt> beforeVisible) {
    return commit(branch, beforeVisible, Optional.empty());
  }

  @Override
  public Receipt forceCommit(BranchId branch, Consumer<Receipt> beforeVisible) {
    return commit(branch, beforeVisible, Optional.of(State.FORCED_COMMIT));
  }

  private Receipt commit(BranchId id, Consumer<Receipt> beforeVisible, Optional<State> remembered) {
    return model.change(next -> {
      ModelBranch branch = end(next, id, remembered);
      ModelCommit commit = model.commitOn(next);
      List<Outcome> outcomes = new ArrayList<>();
      for (int ordinal = 0; ordinal < branch.operations(); ordinal++) {
        ModelPromise promise = branch.promises().get(ordinal);
        Outcome outcome =
            promise == null
                ? new Outcome(Status.ABSENT, Optional.empty())
                : promise.keeping().apply(commit);
        if (outcome != null) {
          outcomes.add(outcome);
        }
      }
      next.topics.values().forEach(ModelTopic::trim);
      commit.answerAppends();
      Receipt receipt = new Receipt(next.commitNumber, outcomes);
      beforeVisible.accept(receipt);
      return receipt;
    });
  }

  @Override
  public void rollback(BranchId branch) {
    rollback(branch, Optional.empty());
  }

  @Override
  public void forceRollback(BranchId branch) {
    rollback(branch, Optional.of(State.FORCED_ROLLBACK));
  }

  private void rollback(BranchId id, Optional<State> remembered) {
    ModelBranch ended =
        model.change(next -> {
          ModelBranch branch = end(next, id, remembered);
          ModelCommit commit = model.commitOn(next);
          branch.promises().values().forEach(promise -> promise.givingBack().accept(commit));
          return branch;
        });
    for (ModelPromise promise : ended.promises().values()) {
      promise.operation().position().ifPresent(model.leases()::branchRolledBack);
    }
  }

  /** Takes a prepared branch out of the state; answers it as it was. */
  private ModelBranch end(ModelState next, BranchId id, Optional<State> remembered) {
    ModelBranch branch = require(next, id);
    if (branch.state() != State.PREPARED) {
      throw new StoreException(
          BRANCH_FORCED,
          "XA branch " + id + " was already completed heuristically: " + branch.state());
    }
    next.branches.remove(branch.number());
    remembered.ifPresent(
        outcome -> next.branches.put(branch.number(), branch.forced(outcome, model.nowMillis())));
    return branch;
  }

  private static ModelBranch require(ModelState state, BranchId id) {
    return state
        .find(id)
        .orElseThrow(() -> new StoreException(UNKNOWN_BRANCH, "Unknown XA branch " + id));
  }

  @Override
  public void forget(BranchId id) {
    model.change(next -> {
      ModelBranch branch = require(next, id);
      if (branch.state() == State.PREPARED) {
        throw new StoreException(BRANCH_IN_DOUBT, "XA branch " + id + " is still in doubt");
      }
      return next.branches.remove(branch.number());
    });
  }

  @Override
  public Optional<BranchInfo> find(BranchId branch) {
    return model.state().find(branch).map(ModelBranch::info);
  }

  @Override
  public Page<BranchInfo> list(long afterNumber, int limit) {
    return page(
        model.state().branches.values().stream().map(ModelBranch::info),
        BranchInfo::number,
        afterNumber,
        limit);
  }

  @Override
  public Optional<BranchInfo> needing(Destination destination) {
    return model.state().branches.values().stream()
        .filter(
            branch -> branch.promises().values().stream().anyMatch(each -> each.needs(destination)))
        .findFirst()
        .map(ModelBranch::info);
  }

  @Override
  public Optional<BranchInfo> needing(Destination topic, Bytes subscription) {
    return model.state().needing(topic, subscription).map(ModelBranch::info);
  }

  @Override
  public Page<BranchOperation> operations(BranchId branch, int afterOrdinal, int limit) {
    return page(
        model.state().find(branch).stream()
            .flatMap(found -> found.promises().values().stream())
            .map(ModelPromise::operation),
        operation -> (long) operation.ordinal(),
        afterOrdinal,
        limit);
  }

  private static <T> Page<T> page(Stream<T> all, Function<T, Long> place, long after, int limit) {
    if (limit < 1 || limit > 100_000) {
      throw new IllegalArgumentException("limit must be 1 to 100,000, not " + limit);
    }
    return ModelPages.page(all, place::apply, after, limit);
  }

  /** A branch of the model: what it promised, by the ordinal of the operation. */
  record ModelBranch(
      BranchId id,
      long number,
      State state,
      long preparedAtMillis,
      long endedAtMillis,
      int operations,
      SortedMap<Integer, ModelPromise> promises) {

    ModelBranch forced(State outcome, long nowMillis) {
      return new ModelBranch(
          id, number, outcome, preparedAtMillis, nowMillis, operations, new TreeMap<>());
    }

    boolean inDoubt() {
      return state == State.PREPARED;
    }

    BranchInfo info() {
      OptionalLong ended =
          endedAtMillis == 0 ? OptionalLong.empty() : OptionalLong.of(endedAtMillis);
      return new BranchInfo(id, number, state, preparedAtMillis, ended, operations, 0);
    }
  }

  /**
   * What a branch of the model promised for one operation.
   *
   * @param operation what is told of it
   * @param keys what it holds in collections and topics that keep their messages
   * @param keeping what its commit does; it answers null for a read, which has no outcome
   * @param givingBack what its rollback does
   */
  record ModelPromise(
      BranchOperation operation,
      Set<List<Object>> keys,
      Function<ModelCommit, Outcome> keeping,
      Consumer<ModelCommit> givingBack) {

    /** One of which a rollback leaves nothing to do. */
    ModelPromise(
        BranchOperation operation, Set<List<Object>> keys, Function<ModelCommit, Outcome> keeping) {
      this(operation, keys, keeping, commit -> {});
    }

    ModelPromise givingBack(Consumer<ModelCommit> how) {
      return new ModelPromise(operation, keys, keeping, how);
    }

    /** Whether a collection, or a topic that keeps its messages, must not go before it is kept. */
    boolean needs(boolean collection, String name) {
      boolean inCollection =
          switch (operation.kind()) {
            case PUT, DELETE, EXPECT -> true;
            default -> false;
          };
      return operation.name().equals(Optional.of(name)) && inCollection == collection;
    }

    /** Whether it holds the message at {@code position} for everybody. */
    boolean holds(Position position) {
      return operation.subscription().isEmpty()
          && operation.position().equals(Optional.of(position));
    }

    /** Whether it holds a message for one subscription. */
    boolean holds(Destination topic, Bytes subscription, long sequence) {
      return operation.subscription().equals(Optional.of(subscription))
          && operation.destination().equals(Optional.of(topic))
          && operation.position().orElseThrow().sequence() == sequence;
    }

    /** Whether the subscription must not go before it is kept. */
    boolean needs(Destination topic, Bytes subscription) {
      return operation.subscription().equals(Optional.of(subscription))
          && operation.destination().equals(Optional.of(topic));
    }

    /** Whether the destination must not go before it is kept. */
    boolean needs(Destination destination) {
      return operation.destination().equals(Optional.of(destination))
          || operation.target().equals(Optional.of(destination));
    }
  }
}
