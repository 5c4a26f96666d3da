package io.levee.cli.edit;

import io.levee.cli.edit.Action.Change;
import io.levee.cli.edit.Action.Leave;
import io.levee.cli.edit.Action.Step;
import io.levee.cli.message.FoundMessage;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.List;
import java.util.Map;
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
  private StoreTransaction batch;
  private long batchBytes;
  private long changed;
  private long committed;
  private long duplicates;

  EditRun(MessageStore store, Action action, boolean dryRun) {
    this.store = store;
    this.action = action;
    this.dryRun = dryRun;
  }

  /** How many messages were changed, including those of the open batch. */
  long changed() {
    return changed;
  }

  /** How many messages were changed durably. */
  long committed() {
    return committed;
  }

  void add(FoundMessage message) throws IOException {
    Step step =
        message.heldBy().isPresent()
            ? new Leave("held by the in-doubt XA branch " + message.heldBy().get())
            : action.plan(message);
    if (step instanceof Change change) {
      apply(change);
    } else if (step instanceof Leave leave) {
      boolean listed = left.size() < MAX_REASONS || left.containsKey(leave.reason());
      left.merge(listed ? leave.reason() : "other reasons", 1L, Long::sum);
    }
  }

  private void apply(Change change) throws IOException {
    change.target().ifPresent(this::countTarget);
    duplicates += change.duplicate() ? 1 : 0;
    changed++;
    if (dryRun) {
      return;
    }
    if (batch == null) {
      batch = store.begin();
    }
    change.operations().addTo(batch);
    batchBytes += change.bytes();
    if (changed - committed >= BATCH_MESSAGES || batchBytes >= BATCH_BYTES) {
      commit();
    }
  }

  private void countTarget(Destination target) {
    if (targets.merge(target.toString(), 1L, Long::sum) == 1 && store.find(target).isEmpty()) {
      created.add(target.toString());
    }
  }

  private void commit() {
    if (batch != null) {
      batch.commit();
      committed = changed;
      batch = null;
      batchBytes = 0;
    }
  }

  /** Commits the last batch. */
  EditReport finish(String source) {
    commit();
    return new EditReport(
        source, dryRun, changed, 0, targets, duplicates, List.copyOf(created), left);
  }
}
