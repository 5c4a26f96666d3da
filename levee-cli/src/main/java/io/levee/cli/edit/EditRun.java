package io.levee.cli.edit;

import io.levee.cli.edit.Action.Change;
import io.levee.cli.edit.Action.Leave;
import io.levee.cli.edit.Action.Step;
import io.levee.cli.message.Delay;
import io.levee.cli.message.FoundMessage;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.Receipt.Outcome;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Applies an action to messages in synced batches. All operations for one message are in the same
 * transaction, so after a crash it is in exactly one place.
 */
final class EditRun {

  private static final int BATCH_MESSAGES = 1_000;
  private static final long BATCH_BYTES = 4 << 20;

  /** Each in-doubt branch is a reason of its own, and there may be very many. */
  private static final int MAX_REASONS = 100;

  private final MessageStore store;
  private final Action action;
  private final boolean dryRun;
  private final Map<String, Long> targets = new TreeMap<>();
  private final Set<String> created = new TreeSet<>();
  private final Map<String, Long> left = new TreeMap<>();
  private final List<Pending> pending = new ArrayList<>();
  private StoreTransaction batch;
  private long batchBytes;
  private long changed;
  private long delayed;
  private long retries;
  private long duplicates;

  /** A change in the open batch, with the index of its first outcome. */
  private record Pending(
      int outcome, Optional<Delay> delay, Optional<Destination> target, boolean duplicate) {}

  EditRun(MessageStore store, Action action, boolean dryRun) {
    this.store = store;
    this.action = action;
    this.dryRun = dryRun;
  }

  /** How many messages were changed, including those of the open batch. */
  long changed() {
    return changed + pending.size();
  }

  /** How many messages were changed durably. */
  long committed() {
    return changed;
  }

  void add(FoundMessage message) throws IOException {
    Step step =
        message.heldBy().isPresent()
            ? new Leave("held by the in-doubt XA branch " + message.heldBy().get())
            : action.plan(message);
    if (step instanceof Change change) {
      apply(change, message.delay());
    } else if (step instanceof Leave leave) {
      leave(leave.reason());
    }
  }

  private void leave(String reason) {
    boolean listed = left.size() < MAX_REASONS || left.containsKey(reason);
    left.merge(listed ? reason : "other reasons", 1L, Long::sum);
  }

  private void apply(Change change, Optional<Delay> delay) throws IOException {
    change
        .target()
        .filter(target -> store.find(target).isEmpty())
        .ifPresent(target -> created.add(target.toString()));
    if (dryRun) {
      count(new Pending(0, delay, change.target(), change.duplicate()));
      return;
    }
    if (batch == null) {
      batch = store.begin();
    }
    pending.add(new Pending(batch.size(), delay, change.target(), change.duplicate()));
    change.operations().addTo(batch);
    batchBytes += change.bytes();
    if (pending.size() >= BATCH_MESSAGES || batchBytes >= BATCH_BYTES) {
      commit();
    }
  }

  private void count(Pending done) {
    changed++;
    done.target().ifPresent(target -> targets.merge(target.toString(), 1L, Long::sum));
    duplicates += done.duplicate() ? 1 : 0;
    if (done.delay().orElse(null) instanceof Delay.Retry) {
      retries++;
    } else if (done.delay().isPresent()) {
      delayed++;
    }
  }

  private void commit() {
    if (batch == null) {
      return;
    }
    List<Outcome> outcomes = batch.commit().outcomes();
    for (Pending each : pending) {
      if (outcomes.get(each.outcome()).status() == Status.ABSENT) {
        leave("removed or no longer waiting when the edit was applied");
      } else {
        count(each);
      }
    }
    pending.clear();
    batch = null;
    batchBytes = 0;
  }

  /** Commits the last batch. */
  EditReport finish(String source) {
    commit();
    return new EditReport(
        source,
        dryRun,
        changed,
        delayed,
        retries,
        targets,
        duplicates,
        List.copyOf(created),
        left,
        0);
  }
}
