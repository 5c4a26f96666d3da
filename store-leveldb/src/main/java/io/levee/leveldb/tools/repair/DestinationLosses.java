package io.levee.leveldb.tools.repair;

import io.levee.engine.KeyRange;
import io.levee.leveldb.damage.MessageIds;
import io.levee.leveldb.key.IdentityRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.tools.repair.context.LossLedger;
import io.levee.leveldb.tools.repair.context.LossLedger.Single;
import io.levee.leveldb.tools.repair.context.LossListing;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.store.RepairReport.Entry;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Lists the lost messages and delayed jobs of destinations, with the ids that the identity index
 * still has.
 */
final class DestinationLosses {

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
    // Either it was saved, or the same message was under another position, or its header is there.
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
