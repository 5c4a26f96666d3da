package io.levee.cli.edit;

import io.levee.cli.admin.OnlineEditor;
import io.levee.cli.edit.Action.Change;
import io.levee.cli.edit.Action.Leave;
import io.levee.cli.edit.Action.Step;
import io.levee.cli.message.FoundMessage;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.EditCodec;
import io.levee.leveldb.edit.Operation;
import io.levee.leveldb.edit.Subject;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Applies an action to messages in synced batches. All operations for one message are in the same
 * transaction, so after a crash it is in exactly one place.
 */
final class EditRun {

  /** What a dry run has selected, and the part of it that it would change. */
  record Plan(PlannedMessages selected, PlannedMessages changed) {
    Plan() {
      this(new PlannedMessages(), new PlannedMessages());
    }
  }

  private static final long BATCH_BYTES = 4 << 20;

  /** Each in-doubt branch is a reason of its own, and there may be very many. */
  private static final int MAX_REASONS = 100;

  private final MessageStore store;
  private final Action action;
  private final Plan plan;
  private final Optional<EditWriter> writer;
  private final EditReport report;
  private final Map<Edit, Change> pending = new LinkedHashMap<>();
  private final Map<Edit, Subject> waits = new HashMap<>();

  private final List<Edit> questions = new ArrayList<>();
  private Optional<EditWriter.Online> broker = Optional.empty();
  private long batchBytes;

  /** Without a {@code writer} it is a dry run, which fills {@code plan}. A real run keeps to it. */
  EditRun(
      MessageStore store,
      Action action,
      Plan plan,
      Optional<EditWriter> writer,
      EditReport report) {
    this.report = report;
    this.plan = plan;
    this.store = store;
    this.action = action;
    this.writer = writer;
  }

  /** Makes a dry run ask {@code running} which consumers it would disconnect. */
  void findConsumers(OnlineEditor running) throws IOException {
    running.apply(List.of()); // an older broker refuses even if no message matches
    broker = Optional.of(new EditWriter.Online(running));
  }

  /** How many messages were changed, including those of the open batch. */
  long changed() {
    return report.changed + pending.size();
  }

  void add(FoundMessage message) throws IOException {
    if (writer.isEmpty()) {
      plan.selected().add(message);
    } else if (!plan.selected().contains(message)) {
      return;
    }
    Step step = message.heldBy().isPresent() ? action.planHeld(message) : action.plan(message);
    if (step instanceof Change change) {
      if (writer.isEmpty() || plan.changed().contains(message)) {
        apply(change, message);
      } else {
        leave("not available when the edit was planned; run it again");
      }
    } else if (step instanceof Leave leave) {
      leave(leave.reason());
    }
  }

  private void leave(String reason) {
    boolean listed = report.left.size() < MAX_REASONS || report.left.containsKey(reason);
    report.left.merge(listed ? reason : "other reasons", 1L, Long::sum);
  }

  private void apply(Change change, FoundMessage message) throws IOException {
    change
        .operation()
        .target()
        .filter(target -> store.find(target).isEmpty())
        .ifPresent(target -> report.created.add(target.toString()));
    if (writer.isEmpty()) {
      plan.changed().add(message);
      count(change, message.delay().orElse(null));
      if (broker.isPresent() && change.operation().subject() instanceof Subject.Stored stored) {
        questions.add(new Edit(Operation.of(Operation.Action.FIND_CONSUMERS, stored)));
        batchBytes += broker.get().bytes(change, message);
        if (questions.size() >= EditCodec.MAX_OPERATIONS || batchBytes >= BATCH_BYTES) {
          ask();
        }
      }
      return;
    }
    long bytes = writer.get().bytes(change, message);
    if (batchBytes + bytes > BATCH_BYTES) { // a new body can fill a request on its own
      commit();
    }
    Edit edit = new Edit(change.operation());
    pending.put(edit, change);
    message.delay().ifPresent(wait -> waits.put(edit, wait));
    batchBytes += bytes;
    if (pending.size() >= EditCodec.MAX_OPERATIONS || batchBytes >= BATCH_BYTES) {
      commit();
    }
  }

  /** {@code wait} is null for a message that was available. */
  private void count(Change done, Subject wait) {
    report.changed++;
    done.operation()
        .target()
        .ifPresent(target -> report.targets.merge(target.toString(), 1L, Long::sum));
    if (done.recipient().isPresent()) {
      report
          .subscriptions
          .computeIfAbsent(
              done.operation().target().orElseThrow().toString(), any -> new TreeMap<>())
          .merge(done.recipient().get(), 1L, Long::sum);
    }
    if (wait instanceof Subject.Retry) {
      report.retries++;
    } else if (wait != null) {
      report.delayed++;
    }
  }

  private void ask() throws IOException {
    if (!questions.isEmpty()) {
      broker.orElseThrow().owner().apply(questions);
      questions.forEach(question -> report.disconnected.addAll(question.disconnected()));
      questions.clear();
      batchBytes = 0;
    }
  }

  private void commit() throws IOException {
    if (pending.isEmpty()) {
      return;
    }
    try {
      writer.orElseThrow().write(pending);
    } finally { // a running store can fail after a part of the batch
      pending.forEach((edit, change) -> {
        report.disconnected.addAll(edit.disconnected());
        edit.reasonLeft().ifPresent(this::leave);
        if (edit.changed() > 0) {
          count(change, waits.get(edit));
        }
      });
      pending.clear();
      waits.clear();
      batchBytes = 0;
    }
  }

  /** Commits the last batch. */
  void finish() throws IOException {
    ask();
    commit();
  }
}
