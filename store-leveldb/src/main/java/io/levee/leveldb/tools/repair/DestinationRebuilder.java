package io.levee.leveldb.tools.repair;

import io.levee.engine.KeyRange;
import io.levee.leveldb.damage.MessageIds;
import io.levee.leveldb.key.CountersRecord;
import io.levee.leveldb.key.DestinationRecord;
import io.levee.leveldb.key.IdentityRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.RetainedRecord;
import io.levee.leveldb.tools.repair.context.BranchSurvey;
import io.levee.leveldb.tools.repair.context.LossLedger;
import io.levee.leveldb.tools.repair.context.LossLedger.Single;
import io.levee.leveldb.tools.repair.context.LossListing;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.leveldb.tools.repair.context.TargetWriter;
import io.levee.store.Destination;
import io.levee.store.RepairReport.Entry;
import io.levee.store.RepairReport.Kind;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Rebuilds queues, JMS topics and dead-letter channels, with their messages and subscriptions. */
final class DestinationRebuilder {

  private final Rebuild rebuild;
  private final SourceRecords source;
  private final TargetWriter target;
  private final BranchSurvey branches;
  private final DestinationLosses losses;
  private final SortedMap<Integer, DestinationState> states = new TreeMap<>();
  private boolean mayMissJobs;

  DestinationRebuilder(Rebuild rebuild, BranchSurvey branches) {
    this.rebuild = rebuild;
    this.source = rebuild.source();
    this.target = rebuild.target();
    this.branches = branches;
    this.losses = new DestinationLosses(rebuild);
  }

  /** Returns the destinations of the new store by id. */
  Map<Integer, DestinationState> run() {
    Set<Destination> damagedNames = survey();
    new DestinationNaming(rebuild, branches, states.values(), damagedNames).assign();

    MessageCopier messages = new MessageCopier(rebuild, states);
    states.values().forEach(messages::copy);
    ProducerRebuilder producers = new ProducerRebuilder(rebuild);
    Map<Integer, Long> indexed = producers.load();
    for (DestinationState state : states.values()) {
      if (indexed.getOrDefault(state.id, 0L) != state.identities) {
        messages.removeDuplicates(state);
      }
      new DelayedJobCopier(rebuild, state, messages, producers).run();
    }
    producers.write();

    Map<Integer, DestinationState> kept = new HashMap<>();
    for (DestinationState state : states.values()) {
      if (finish(state)) {
        kept.put(state.id, state);
      }
    }
    losses.list();
    return kept;
  }

  /** Finds every id that any record mentions. Returns the names whose records are damaged. */
  private Set<Destination> survey() {
    Set<Destination> damagedNames = new TreeSet<>();
    source.scan(
        Keys.family(KeyFamily.DESTINATION),
        DestinationRecord::fromBytes,
        (key, record, stored) -> {
          DestinationState state = state(record.id());
          state.name = Keys.destinationOf(key);
          state.options = record.options();
          state.createdAtMillis = record.createdAtMillis();
          state.declared = true;
        },
        key -> damagedNames.add(Keys.destinationOf(key)));
    Stream.of(
            KeyFamily.COUNTERS,
            KeyFamily.ENTRY,
            KeyFamily.RETAINED,
            KeyFamily.SUBSCRIPTION,
            KeyFamily.SETTLED)
        .flatMap(family -> source.owners(family).stream())
        .forEach(this::state);
    branches.destinations().forEach(this::state);
    for (int id : source.owners(KeyFamily.DELAYED_ENTRY)) {
      if (!DelayedJobClassifier.isErased(source, id)
          || !source.isUncertain(KeyShapes.ownedBy(KeyFamily.DELAYED_ENTRY, id))) {
        state(id);
      }
    }
    states.keySet().forEach(rebuild.head()::sawDestination);
    states.values().removeIf(DestinationState::isRemoved);
    DelayedJobClassifier.findGenerations(source, states);
    for (DestinationState state : states.values()) {
      state.subscriptions.load(branches.subscriptions(state.id), rebuild.head());
      state.sawSequence(state.subscriptions.highestSettled());
    }
    return damagedNames;
  }

  private DestinationState state(int id) {
    return states.computeIfAbsent(id, unknown -> new DestinationState(id, source));
  }

  /** Writes the destination's own records, and reports it. Returns whether it is kept. */
  private boolean finish(DestinationState state) {
    Optional<RetainedRecord> retained = retained(state);
    // Guessed options could lock out the application, which declares an empty destination anyway.
    boolean kept =
        state.declared
            || state.losses.saved() > 0
            || state.jobs.saved() > 0
            || retained.isPresent()
            || state.subscriptions.hasRecords()
            || branches.destinations().contains(state.id);
    if (!kept) {
      state.losses.note("It has no messages left and was not recreated.");
    } else if (state.optionsGuessed) {
      state.options = state.hasExpiringMessages ? state.options.keepingExpired() : state.options;
      state.losses.note(
          "Its options are lost. It now has lanes=%d and expiry=%s.",
          state.options.lanes(), state.options.expiry());
    }
    boolean sweep = kept && state.subscriptions.protectUnclaimed(state, rebuild);
    CountersRecord counters = state.toCounters(retained.isPresent(), sweep);
    Entry entry = outcome(state);
    rebuild.report().add(entry);
    losses.add(state, entry);
    reportJobs(state);
    if (state.retainedLost) {
      new LossListing(rebuild, entry, OptionalInt.empty())
          .listOther("the retained message is damaged or missing");
    }
    if (kept) {
      DestinationRecord record =
          new DestinationRecord(state.id, state.options, state.createdAtMillis);
      target.put(Keys.destination(state.name), record::toBytes);
      target.put(Keys.counters(state.id), counters::toBytes);
      retained.ifPresent(value -> target.put(Keys.retained(state.id), value::toBytes));
      for (int lane = 0; lane < state.options.lanes(); lane++) {
        target.mark(Keys.entryFence(state.id, lane));
      }
      state.subscriptions.write(state, counters, entry, rebuild);
    }
    return kept;
  }

  private Optional<RetainedRecord> retained(DestinationState state) {
    byte[] key = Keys.retained(state.id);
    Optional<Boolean> expected = state.currentCounters().map(CountersRecord::retained);
    if (expected.equals(Optional.of(false)) && source.isUncertain(key)) {
      return Optional.empty();
    }
    Optional<RetainedRecord> found = source.find(key, RetainedRecord::fromBytes);
    boolean had = state.oldCounters().filter(CountersRecord::retained).isPresent();
    if (found.isEmpty() && (had || source.contains(key))) {
      state.losses.note("Its retained message is lost.");
      state.retainedLost = true;
    } else if (found.isPresent() && source.isUncertain(key)) {
      state.losses.note("Its retained message may be an older one.");
    }
    return found;
  }

  private void reportJobs(DestinationState state) {
    String name = state.name.toString();
    Optional<CountersRecord> current = state.currentCounters();
    boolean complete = !source.isUncertain(state.delayedKeys());
    if (current.isEmpty() && !state.hadSchedule) {
      // Most queues never had a delayed job, so one line of the report covers them all.
      mayMissJobs |= !complete && state.name.kind() == Destination.Kind.QUEUE;
      return;
    }
    if (current.isEmpty() && state.jobs.saved() + state.jobs.unreadable() > 0) {
      state.jobs.note("Without the queue's current counters, recently purged jobs may be back.");
    }
    Entry entry =
        current
            .map(was -> state.jobs.against(was.schedule().jobs(), Kind.DELAYED_JOB, name))
            .orElseGet(() -> state.jobs.withoutCount(complete, Kind.DELAYED_JOB, name));
    if (entry.saved() > 0 || entry.affected()) {
      rebuild.report().add(entry);
    }
    losses.addJobs(state, entry);
  }

  /** Whether a queue may have lost delayed jobs of which no record is left. */
  boolean mayMissJobs() {
    return mayMissJobs;
  }

  private Entry outcome(DestinationState state) {
    String name = state.name.toString();
    Optional<CountersRecord> current = state.currentCounters();
    if (current.isPresent()) {
      boolean countsInDoubt =
          source.isUncertain(KeyShapes.ownedBy(KeyFamily.REDELIVERY, state.id))
              && state.redelivered > 0;
      if (countsInDoubt || state.countsLost || state.redelivered != current.get().redelivered()) {
        state.losses.note("Redelivery counts may be lost or too low.");
      }
      long lostWaits = current.get().schedule().retries() - state.schedule.retries();
      if (lostWaits > 0) {
        state.losses.note(
            "Up to %d messages lost their retry time and are due at once.", lostWaits);
      }
      return state.losses.against(current.get().count(), Kind.DESTINATION, name);
    }
    state.losses.note(
        "%s Sequence numbers skip ahead, and recently purged messages may be back.",
        state
            .oldCounters()
            .map(old -> "Its counters list " + old.count() + " messages but may be outdated.")
            .orElse("Its counters are lost."));
    boolean complete = !source.isUncertain(KeyShapes.ownedBy(KeyFamily.ENTRY, state.id));
    return state.losses.withoutCount(complete, Kind.DESTINATION, name);
  }

  /**
   * Lists the lost messages and delayed jobs of destinations, with the ids that the identity index
   * still has.
   */
  private static final class DestinationLosses {

    private record Affected(DestinationState state, Entry outcome) {}

    private final Rebuild rebuild;
    private final SourceRecords source;
    private final SortedMap<Integer, Affected> affected = new TreeMap<>();
    private final SortedMap<Integer, Affected> affectedJobs = new TreeMap<>();
    private long visited;

    DestinationLosses(Rebuild rebuild) {
      this.rebuild = rebuild;
      this.source = rebuild.source();
    }

    void add(DestinationState state, Entry outcome) {
      if (LossListing.isNeeded(outcome)) {
        affected.put(state.id, new Affected(state, outcome));
      }
    }

    void addJobs(DestinationState state, Entry outcome) {
      if (LossListing.isNeeded(outcome)) {
        affectedJobs.put(state.id, new Affected(state, outcome));
      }
    }

    void list() {
      if (!affected.isEmpty() || !affectedJobs.isEmpty()) {
        rebuild.target().flush();
        source.scan(Keys.family(KeyFamily.IDENTITY), IdentityRecord::fromBytes, this::identify);
        affected.values().forEach(each -> list(each.state(), each.outcome()));
        affectedJobs.values().forEach(each -> listJobs(each.state(), each.outcome()));
      }
    }

    private void identify(byte[] key, IdentityRecord place, byte[] stored) {
      rebuild.progress().progress("Naming lost messages", ++visited, 0);
      Affected owner =
          (place.isDelayed() ? affectedJobs : affected).get(Keys.destinationOfIdentity(key));
      if (owner == null || !mayBeLive(place, owner.state())) {
        return;
      }
      byte[] entryKey = MessageIds.messageKey(key, place);
      // Either it was saved, or the same message was under another position, or its header is
      // there.
      if (rebuild.target().contains(key) || rebuild.ids().find(entryKey).isPresent()) {
        return;
      }
      Optional<Single> known = rebuild.ledger().find(entryKey);
      if (known.isEmpty() && source.isUncertain(key) && !source.isUncertain(entryKey)) {
        return; // the index entry came back after its message was deleted
      }
      rebuild
          .ledger()
          .add(
              entryKey,
              !source.isUncertain(key) || known.filter(Single::certain).isPresent(),
              known.map(Single::reason).orElse(LossLedger.MISSING),
              rebuild.ids().ofIdentity(key).or(() -> rebuild.ids().noted(entryKey)));
    }

    private static boolean mayBeLive(IdentityRecord place, DestinationState state) {
      return place.isDelayed()
          ? place.generation() == state.schedule.generation()
          : place.lane() < state.options.lanes() && place.sequence() >= state.oldLow(place.lane());
    }

    private void listJobs(DestinationState state, Entry outcome) {
      new LossListing(rebuild, outcome, OptionalInt.empty())
          .withDueTimesInPositions()
          .listSparse(
              state.delayedKeys(),
              state.currentCounters().map(was -> state.jobs.countAgainst(was.schedule().jobs())));
    }

    private void list(DestinationState state, Entry outcome) {
      int lanes = state.options.lanes();
      for (int lane = 0; lane < lanes; lane++) {
        LossListing listing = new LossListing(rebuild, outcome, OptionalInt.of(lane));
        if (lanes > 1) {
          listing.withLaneInPositions();
        }
        KeyRange keys = Keys.entries(state.id, lane, 1, Keys.FENCE);
        if (!listing.list(keys, state.recordedAgainstSaved(lane))) {
          listing.listUnlocated(OptionalLong.of(state.oldLow(lane)));
        }
      }
      boolean lanesKnown = state.declared || state.oldCounters().isPresent();
      if (!lanesKnown && source.isUncertain(KeyShapes.ownedBy(KeyFamily.ENTRY, state.id))) {
        new LossListing(rebuild, outcome, OptionalInt.empty()).listUnlocated(OptionalLong.of(1));
      }
    }
  }
}
