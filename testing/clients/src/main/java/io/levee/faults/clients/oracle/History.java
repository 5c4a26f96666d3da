package io.levee.faults.clients.oracle;

import io.levee.faults.clients.model.Item;
import io.levee.faults.clients.model.Lane;
import io.levee.faults.cluster.exactlyonce.journal.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Sorts the entries of a journal by lane and round. Not thread-safe. */
public final class History {

  /** The journal's source for the process that injects the faults. */
  public static final String CAMPAIGN = "campaign";

  private record Key(Lane lane, int round) {}

  private final List<Lane> lanes;
  private final Map<Key, Work> work = new HashMap<>();
  private final List<Entry> campaignErrors = new ArrayList<>();

  /** Starts with an empty journal. */
  public History(List<Lane> lanes) {
    this.lanes = List.copyOf(lanes);
  }

  /** Adds the next entry. */
  public void add(Entry entry) {
    switch (entry.event()) {
      case STEP -> {}
      case FAULT, BROKER_BACK -> lanes.forEach(lane -> work(lane, roundOf(entry)).add(entry));
      case IDLE, DISCONNECTED, GAVE_UP ->
          work(Lane.parse(entry.source()), roundOf(entry)).add(entry);
      default -> {
        if (entry.source().equals(CAMPAIGN)) {
          campaignErrors.add(entry);
        } else {
          Item item = Item.parse(entry.transaction());
          work(item.lane(), item.round()).add(item, entry);
        }
      }
    }
  }

  static int roundOf(Entry entry) {
    return Integer.parseInt(entry.transaction());
  }

  /** Returns what is known so far. It changes with later entries. */
  public Work work(Lane lane, int round) {
    return work.computeIfAbsent(new Key(lane, round), key -> new Work());
  }

  /** Returns the lanes of the run. */
  public List<Lane> lanes() {
    return lanes;
  }

  /** Returns the campaign's refused deletions, and the branches that it found in doubt. */
  List<Entry> campaignErrors() {
    return campaignErrors;
  }
}
