package io.levee.leveldb.xa;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.change.BranchImage;
import io.levee.leveldb.change.BranchImage.Held;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.change.PromisedAppend;
import io.levee.leveldb.commit.Commit;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.damage.DamageErrors;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.HoldRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PreparedRecord;
import io.levee.leveldb.key.PromiseRecord;
import io.levee.leveldb.plan.draft.CorruptionErrors;
import io.levee.leveldb.transaction.BufferedTransaction;
import io.levee.leveldb.visible.Visible;
import io.levee.leveldb.visible.Visible.DestinationView;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.BranchOperation;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DtxStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Prepares, completes and lists XA branches. */
public final class Branches implements DtxStore {

  private final StoreGateway gateway;
  private final Engine engine;
  private final Visible visible;

  public Branches(StoreGateway gateway, Engine engine, Visible visible) {
    this.gateway = gateway;
    this.engine = engine;
    this.visible = visible;
  }

  @Override
  public Vote prepare(BranchId branch, StoreTransaction work) {
    return prepare(branch, work, Optional.empty());
  }

  @Override
  public Vote prepare(BranchId branch, StoreTransaction work, String owner) {
    return prepare(branch, work, Optional.of(owner));
  }

  private Vote prepare(BranchId branch, StoreTransaction work, Optional<String> owner) {
    Objects.requireNonNull(branch, "branch");
    if (!(work instanceof BufferedTransaction transaction)) {
      throw new IllegalArgumentException("The transaction does not belong to this store: " + work);
    }
    gateway.requireMayWait();
    Receipt receipt =
        gateway.execute(new Intent.Prepare(branch, transaction.endForPrepare(gateway), owner));
    return receipt.appliedCount() == 0 ? Vote.READ_ONLY : Vote.PREPARED;
  }

  @Override
  public Receipt commit(BranchId branch, Consumer<Receipt> beforeVisible) {
    return commit(branch, false, beforeVisible);
  }

  @Override
  public Receipt forceCommit(BranchId branch, Consumer<Receipt> beforeVisible) {
    return commit(branch, true, beforeVisible);
  }

  private Receipt commit(BranchId branch, boolean forced, Consumer<Receipt> beforeVisible) {
    Objects.requireNonNull(beforeVisible, "beforeVisible");
    Optional<BranchImage> known = visible.branch(nonNull(branch));
    long bytes = known.map(image -> image.record().bytes()).orElse(0L);
    Collection<PromisedAppend> appends =
        known.map(image -> image.appends().values()).orElse(List.of());
    return execute(
        new Intent.CommitBranch(branch, forced, bytes),
        receipt -> {
          appends.forEach(append -> append.listener().committed());
          beforeVisible.accept(receipt);
        });
  }

  @Override
  public void rollback(BranchId branch) {
    gateway.execute(new Intent.RollbackBranch(nonNull(branch), false));
  }

  @Override
  public void forceRollback(BranchId branch) {
    gateway.execute(new Intent.RollbackBranch(nonNull(branch), true));
  }

  @Override
  public void forget(BranchId branch) {
    gateway.execute(new Intent.ForgetBranch(nonNull(branch)));
  }

  private Receipt execute(Intent intent, Consumer<Receipt> beforeVisible) {
    return gateway.commit(new Commit(List.of(intent), CommitDurability.SYNC, beforeVisible));
  }

  private static BranchId nonNull(BranchId branch) {
    return Objects.requireNonNull(branch, "branch");
  }

  @Override
  public Optional<BranchInfo> find(BranchId branch) {
    return gateway.reading(() -> visible.branch(nonNull(branch)).map(Branches::info));
  }

  @Override
  public Optional<String> owner(BranchId branch) {
    return gateway.reading(
        () -> visible.branch(nonNull(branch)).flatMap(image -> image.record().owner()));
  }

  @Override
  public Page<BranchInfo> list(long afterNumber, int limit) {
    PageRequest request = PageRequest.after(afterNumber, limit);
    return gateway.reading(() -> {
      Iterator<BranchImage> behind = visible.branchesAfter(request.afterSequence()).iterator();
      List<BranchInfo> found = new ArrayList<>();
      while (behind.hasNext() && found.size() < limit) {
        found.add(info(behind.next()));
      }
      return new Page<>(found, behind.hasNext());
    });
  }

  @Override
  public Optional<BranchInfo> needing(Destination destination) {
    return gateway.reading(() ->
        visible
            .find(destination)
            .flatMap(view -> visible.branchNeeding(view.id()))
            .map(Branches::info));
  }

  @Override
  public Optional<BranchInfo> needing(Destination topic, Bytes subscription) {
    return gateway.reading(() ->
        visible
            .find(topic)
            .flatMap(view -> visible.subscription(view.id(), subscription))
            .flatMap(view -> visible.branchSettlingFor(view.image()))
            .map(Branches::info));
  }

  private static BranchInfo info(BranchImage branch) {
    long endedAtMillis = branch.record().endedAtMillis();
    return new BranchInfo(
        branch.record().id(),
        branch.number(),
        branch.record().state(),
        branch.record().preparedAtMillis(),
        endedAtMillis == 0 ? OptionalLong.empty() : OptionalLong.of(endedAtMillis),
        branch.record().operations(),
        branch.record().bytes());
  }

  @Override
  public Optional<String> storeId() {
    byte[] key = Keys.store(FormatRecord.NAME);
    return gateway.reading(() ->
        engine.get(key).map(stored -> FormatRecord.fromBytes(key, stored).storeId().toString()));
  }

  @Override
  public Page<BranchOperation> operations(BranchId branch, int afterOrdinal, int limit) {
    PageRequest request = PageRequest.after(afterOrdinal + 1L, limit);
    return gateway.reading(() ->
        visible
            .branch(nonNull(branch))
            .map(image -> operations(image, (int) request.afterSequence(), limit))
            .orElse(new Page<>(List.of(), false)));
  }

  private Page<BranchOperation> operations(BranchImage branch, int first, int limit) {
    List<BranchOperation> found = new ArrayList<>();
    for (int ordinal = first; ordinal < branch.record().operations(); ordinal++) {
      int next = ordinal;
      // Like any page, it ends before damage, and fails only if it would begin there.
      Optional<Optional<BranchOperation>> read =
          found.isEmpty()
              ? Optional.of(operation(branch, next))
              : CorruptionErrors.readUnlessCorrupt(() -> operation(branch, next));
      if (read.isEmpty()) {
        return new Page<>(found, true);
      }
      Optional<BranchOperation> operation = read.get();
      if (operation.isPresent() && found.size() == limit) {
        return new Page<>(found, true);
      }
      operation.ifPresent(found::add);
    }
    return new Page<>(found, false);
  }

  private Optional<BranchOperation> operation(BranchImage branch, int ordinal) {
    Held held = branch.holds().get(ordinal);
    if (held != null) {
      return Optional.of(holding(ordinal, held));
    }
    if (branch.promises().containsKey(ordinal)) {
      byte[] promise = Keys.promise(branch.number(), ordinal);
      return engine
          .get(promise)
          .map(stored -> promising(ordinal, PromiseRecord.fromBytes(promise, stored)));
    }
    byte[] key = Keys.prepared(branch.number(), ordinal);
    try {
      return branch.prepared().contains(ordinal)
          ? engine.get(key).map(stored -> storing(ordinal, PreparedRecord.fromBytes(key, stored)))
          : Optional.empty();
    } catch (StoreException | EngineException e) {
      throw new DamageErrors(engine).of(e, key);
    }
  }

  private BranchOperation storing(int ordinal, PreparedRecord message) {
    EntryRecord entry = message.entry();
    return new BranchOperation(
        ordinal,
        BranchOperation.Kind.ENQUEUE,
        Optional.of(destination(message.destinationId())),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(entry.header()),
        entry.countedBytes());
  }

  private BranchOperation holding(int ordinal, Held held) {
    HoldRecord record = held.record();
    Optional<Bytes> subscription = held.subscription().map(settles -> settles.name());
    Optional<Destination> target =
        record.targetId() == 0 ? Optional.empty() : Optional.of(destination(record.targetId()));
    return new BranchOperation(
        ordinal,
        record.kind(),
        Optional.of(destination(record.position().destinationId())),
        Optional.empty(),
        Optional.of(record.position()),
        subscription,
        target,
        Optional.empty(),
        record.bytes());
  }

  private BranchOperation promising(int ordinal, PromiseRecord promise) {
    return new BranchOperation(
        ordinal,
        promise.kind(),
        Optional.empty(),
        Optional.of(nameOf(promise)),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        promise.countedBytes());
  }

  private String nameOf(PromiseRecord promise) {
    return switch (promise.kind()) {
      case PUT, DELETE, EXPECT -> visible.collections().nameOf(promise.placeId());
      default -> visible.topics().nameOf(promise.placeId());
    };
  }

  private Destination destination(int id) {
    return visible
        .find(id)
        .map(DestinationView::destination)
        .orElseThrow(
            () -> new IllegalStateException("An XA branch refers to missing destination " + id));
  }
}
