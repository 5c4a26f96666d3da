package io.levee.leveldb.tools.repair;

import io.levee.leveldb.key.BranchRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.HoldRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PreparedRecord;
import io.levee.leveldb.key.PromiseRecord;
import io.levee.leveldb.tools.repair.context.BranchSurvey;
import io.levee.leveldb.tools.repair.context.LossCount;
import io.levee.leveldb.tools.repair.context.LossListing;
import io.levee.leveldb.tools.repair.context.LostAndFound;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.leveldb.tools.repair.context.TargetWriter;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo.State;
import io.levee.store.BranchOperation.Kind;
import io.levee.store.Bytes;
import io.levee.store.Position;
import io.levee.store.RepairReport;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Copies the XA branches. A prepared branch stays in doubt with the operations that survive. One
 * that has none left is marked as heuristically rolled back, which its transaction manager is told.
 */
final class BranchRebuilder {

  /** The format id of the XID that replaces a lost one: "LOST" in ASCII. */
  private static final int LOST_FORMAT = 0x4C4F5354;

  private static final List<KeyFamily> OPERATIONS =
      List.of(KeyFamily.PREPARED, KeyFamily.HOLD, KeyFamily.PROMISE);

  /** A message that is held for one subscription, or with id 0 for all. */
  private record Held(Position position, int subscriptionId) {}

  private final Rebuild rebuild;
  private final SourceRecords source;
  private final TargetWriter target;
  private final Map<Integer, DestinationState> destinations;
  private final Map<Bytes, Long> claimedBy = new HashMap<>();
  private final Set<Held> held = new HashSet<>();
  private final Set<BranchId> xids = new HashSet<>();

  BranchRebuilder(Rebuild rebuild, Map<Integer, DestinationState> destinations) {
    this.rebuild = rebuild;
    this.source = rebuild.source();
    this.target = rebuild.target();
    this.destinations = destinations;
  }

  /**
   * Where branches conflict, one of them came back; the certain or later one goes first and wins.
   */
  void run(BranchSurvey survey) {
    target.flush();
    Function<Long, Long> preparedAt =
        number -> survey.record(number).map(BranchRecord::preparedAtMillis).orElse(0L);
    survey.numbers().stream()
        .sorted(
            Comparator.comparing((Long number) -> !source.isUncertain(Keys.branch(number)))
                .thenComparing(preparedAt)
                .thenComparing(Comparator.naturalOrder())
                .reversed())
        .forEach(number -> new Branch(number, survey).copy());
  }

  private String nameOf(int destinationId) {
    DestinationState state = destinations.get(destinationId);
    return state == null ? "lost destination " + destinationId : state.name.toString();
  }

  /** The copy of one branch. */
  private final class Branch {
    private final long number;
    private final BranchSurvey survey;
    private final Optional<BranchRecord> old;
    private final LossCount losses = new LossCount();
    private final SortedSet<Integer> needed = new TreeSet<>();
    private int operations;
    private long lost;
    private long released;
    private long bytes;

    Branch(long number, BranchSurvey survey) {
      this.number = number;
      this.survey = survey;
      this.old = survey.record(number);
    }

    void copy() {
      copy(KeyFamily.PREPARED, PreparedRecord::fromBytes, this::copyPrepared);
      copy(KeyFamily.HOLD, HoldRecord::fromBytes, this::copyHold);
      copy(KeyFamily.PROMISE, PromiseRecord::fromBytes, this::copyPromise);
      // An operation that was a no-op at prepare has no key, so their number proves nothing.
      boolean exact =
          old.filter(record -> !source.isUncertain(Keys.branch(number)))
                  .filter(record -> record.state() != State.PREPARED)
                  .isPresent()
              || OPERATIONS.stream()
                  .noneMatch(family -> source.isUncertain(KeyShapes.ofBranch(family, number)));
      if (!exact && old.filter(record -> record.state() == State.PREPARED).isPresent()) {
        losses.note("It was prepared with %d operations.", old.get().operations());
        if (source.isUncertain(KeyShapes.ofBranch(KeyFamily.HOLD, number))) {
          released += Math.max(0, old.get().operations() - losses.saved() - lost);
        }
      }
      if (released > 0) {
        losses.note("Up to %d of the messages that it received may be delivered again.", released);
        rebuild.report().redeliver(released);
      }
      BranchRecord record = record(exact && lost == 0);
      target.put(Keys.branch(number), record::toBytes);
      RepairReport.Entry outcome =
          new RepairReport.Entry(
              RepairReport.Kind.BRANCH,
              record.id().toString(),
              losses.saved(),
              lost,
              exact,
              losses.doubtful(),
              losses.notes());
      rebuild.report().add(outcome);
      if (LossListing.isNeeded(outcome)) {
        LossListing listing = new LossListing(rebuild, outcome, OptionalInt.empty());
        OPERATIONS.forEach(
            family -> listing.list(KeyShapes.ofBranch(family, number), Optional.empty()));
        if (!exact) {
          listing.listUnlocated(OptionalLong.of(0));
        }
      }
    }

    /** {@code copier} returns why the operation is lost, or empty if it has copied it. */
    private <T> void copy(
        KeyFamily family,
        BiFunction<byte[], byte[], T> decoder,
        BiFunction<byte[], T, Optional<String>> copier) {
      source.scan(
          KeyShapes.ofBranch(family, number),
          decoder,
          (key, record, stored) -> {
            if (survey.isLive(key)) {
              copier
                  .apply(key, record)
                  .ifPresentOrElse(why -> lose(key, why, idOf(record)), () -> keep(key));
              bytes += stored.length;
            }
          },
          key -> {
            if (survey.isLive(key)) {
              lose(key, "its " + family + " record is damaged", Optional.empty());
              released += family == KeyFamily.HOLD ? 1 : 0;
            }
          });
    }

    private void keep(byte[] key) {
      operations = Math.max(operations, Keys.ordinalOfOperation(key) + 1);
      losses.add(1, source.isUncertain(key));
    }

    private Optional<String> idOf(Object operation) {
      return operation instanceof PreparedRecord send
          ? rebuild.ids().of(send.entry())
          : Optional.empty();
    }

    private void lose(byte[] key, String why, Optional<String> messageId) {
      lost++;
      rebuild.ledger().add(key, !source.isUncertain(key), why, messageId);
      losses.note("Operation %d is lost: %s.", Keys.ordinalOfOperation(key), why);
    }

    private Optional<String> copyPrepared(byte[] key, PreparedRecord message) {
      int id = message.destinationId();
      if (!destinations.containsKey(id)) {
        return Optional.of("it sends to a destination that was removed");
      }
      Optional<EntryRecord> entry = new BodyCopier(rebuild).copy(message.entry());
      if (entry.isEmpty()) {
        return Optional.of("the body of its message to " + nameOf(id) + " is damaged");
      }
      target.put(
          key, new PreparedRecord(id, message.lane(), entry.get(), message.dueAtMillis())::toBytes);
      needed.add(id);
      return Optional.empty();
    }

    private Optional<String> copyHold(byte[] key, HoldRecord hold) {
      Position position = hold.position();
      int id = position.destinationId();
      String message = "message %d of %s".formatted(position.sequence(), nameOf(id));
      boolean stored = target.contains(Keys.entry(position));
      if (hold.kind() == Kind.SETTLE) {
        Optional<SubscriptionState> subscription =
            Optional.ofNullable(destinations.get(id))
                .flatMap(topic -> topic.subscriptions.find(hold.subscriptionId()));
        if (subscription.isEmpty()) {
          return Optional.of("the subscription that settles " + message + " is missing");
        }
        stored |= !subscription.get().waitsFor(position.sequence()); // it may have expired
      }
      if (!stored) {
        return Optional.of("it holds " + message + ", which is missing");
      }
      if (hold.targetId() != 0 && !destinations.containsKey(hold.targetId())) {
        released++;
        return Optional.of("it moves " + message + " to a destination that was removed");
      }
      if (!held.add(new Held(position, hold.subscriptionId()))) {
        return Optional.of("a later branch holds " + message);
      }
      target.put(key, hold::toBytes);
      needed.add(id);
      if (hold.targetId() != 0) {
        needed.add(hold.targetId());
      }
      return Optional.empty();
    }

    private Optional<String> copyPromise(byte[] key, PromiseRecord promise) {
      Optional<PromiseRecord> adapted = new PromiseFilter(target, number, claimedBy).adapt(promise);
      if (adapted.isEmpty()) {
        return Optional.of("its " + promise.kind() + " was already applied, or has no target");
      }
      if (!adapted.get().equals(promise)) {
        losses.note(
            "Operation %d (%s) was changed, because the topic already has its message or identity.",
            Keys.ordinalOfOperation(key), promise.kind());
      }
      if (promise.kind() == Kind.APPEND_LATER || promise.kind() == Kind.CANCEL_DELAYED) {
        rebuild.head().sawContent(promise.messages().isEmpty() ? 0 : promise.due().number());
      }
      target.put(key, adapted.get()::toBytes);
      return Optional.empty();
    }

    private BranchRecord record(boolean whole) {
      // Operations next to a heuristic outcome belong to a later branch that reused the number.
      Optional<BranchRecord> own =
          old.filter(record -> record.state() == State.PREPARED || losses.saved() == 0)
              .filter(record -> xids.add(record.id()));
      BranchRecord was = own.orElseGet(this::replacement);
      if (was.state() != State.PREPARED) {
        return was;
      }
      if (own.isPresent() && source.isUncertain(Keys.branch(number))) {
        losses.note("It may have been completed already. Ask its transaction manager.");
      }
      if (losses.saved() == 0) {
        losses.note("No operation is left, so it is marked as heuristically rolled back.");
        return was.forced(State.FORCED_ROLLBACK, rebuild.nowMillis());
      }
      if (!whole) {
        losses.note("It stays in doubt, and a commit applies only the saved operations.");
      }
      return new BranchRecord(
          was.id(),
          State.PREPARED,
          was.preparedAtMillis(),
          0,
          Math.max(operations, was.operations()),
          was.bytes(),
          List.copyOf(needed),
          was.owner());
    }

    private BranchRecord replacement() {
      Function<String, BranchId> xid =
          name -> new BranchId(LOST_FORMAT, Bytes.utf8(name), Bytes.EMPTY);
      Predicate<String> taken =
          name ->
              survey.numbers().stream()
                  .flatMap(other -> survey.record(other).stream())
                  .anyMatch(record -> record.id().equals(xid.apply(name)));
      losses.note(
          "Its XID is lost, so no transaction manager will complete it. Use 'levee xa' to do that.");
      BranchId id = xid.apply(LostAndFound.name(number, taken));
      return new BranchRecord(
          id, State.PREPARED, rebuild.nowMillis(), 0, 0, bytes, List.of(), Optional.empty());
    }
  }
}
