package io.levee.leveldb.edit;

import io.levee.leveldb.edit.Operation.Action;
import io.levee.leveldb.topic.StoredTopics;
import io.levee.leveldb.transaction.BufferedTransaction;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Destination.Kind;
import io.levee.store.DestinationInfo;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.Message.Inline;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.PriorityLanes;
import io.levee.store.Receipt;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** Edits a store directly, as its application could. */
public final class StoreEditor implements Editor {

  private static final String REASON = "moved by an operator";

  private final MessageStore store;
  private final Predicate<Destination> hasWorkers;

  public StoreEditor(MessageStore store) {
    this(store, _ -> false);
  }

  /** {@code hasWorkers} tells the queues that the application receives from. */
  public StoreEditor(MessageStore store, Predicate<Destination> hasWorkers) {
    this.store = store;
    this.hasWorkers = hasWorkers;
  }

  /** Changes all single messages and jobs in one transaction. */
  @Override
  public void apply(List<Edit> edits, Client client) throws IOException {
    StoreTransaction transaction = client.labelled(store.begin());
    Map<Integer, Edit> byOutcome = new LinkedHashMap<>();
    for (Edit edit : edits) {
      switch (edit.subject()) {
        case Subject.Removal it when hasWorkers.test(it.destination()) ->
            edit.leave(
                "the application has opened it as a work queue; stop the application, or restart it without that queue's workers");
        case Subject _ when edit.operation().action().onlyReads() -> {
          // a store has neither unstored messages nor connections
        }
        case Subject.Removal removal -> {
          client.requireWaiting();
          if (remove(removal)) {
            edit.count(1);
          } else {
            edit.leave(Edit.NOT_EMPTY);
          }
        }
        case Subject.Whole whole -> purge(whole, edit, client);
        case Subject.Log log -> {
          client.requireWaiting();
          edit.count(
              ((StoredTopics) store.topics())
                  .purge(log.topic(), log.createdAtMillis(), log.lastPosition(), client.label()));
        }
        case Subject.Branch branch -> {
          client.requireWaiting();
          end(edit.operation().action(), branch.id());
          edit.count(1);
        }
        case Subject.Stored stored when !isDeclared(stored) -> edit.leave(Edit.GONE);
        default -> {
          byOutcome.put(transaction.size(), edit);
          add(edit.operation(), transaction);
        }
      }
    }
    if (!byOutcome.isEmpty()) {
      client.requireWaiting();
      List<Receipt.Outcome> outcomes = transaction.commit().outcomes();
      byOutcome.forEach((index, edit) -> record(edit, outcomes.get(index)));
    }
  }

  /** Returns whether it is gone. Otherwise it has messages that must stay. */
  public boolean remove(Subject.Removal removal) {
    Destination destination = removal.destination();
    if (removal.subscription().isEmpty()) {
      BufferedTransaction transaction = (BufferedTransaction) store.begin();
      transaction.removeDestination(destination, !removal.withMessages());
      return transaction.commit().appliedCount() > 0 || store.find(destination).isEmpty();
    }
    if (mustKeep(removal)) {
      return false;
    }
    store.subscriptions().unsubscribe(destination, removal.subscription().get());
    return true;
  }

  /**
   * Whether a subscription has messages that its removal may not take. No lock is needed: it misses
   * what is published after this check, as it would after the removal.
   */
  public boolean mustKeep(Subject.Removal removal) {
    return !removal.withMessages()
        && store
            .subscriptions()
            .find(removal.destination(), removal.subscription().orElseThrow())
            .filter(it -> it.pendingCount() > 0)
            .isPresent();
  }

  /** Takes one commit, unless the destination has messages or jobs that must stay. */
  private void purge(Subject.Whole whole, Edit edit, Client client) throws IOException {
    client.requireWaiting();
    Optional<DestinationInfo> info =
        store.find(whole.destination()).filter(it -> it.id() == whole.id());
    if (info.isEmpty()) {
      return;
    }
    AtomicLong count = new AtomicLong();
    BufferedTransaction purge = (BufferedTransaction) client.labelled(store.begin());
    purge.purge(
        whole.destination(),
        whole.lastSequence() == Subject.Whole.ALL
            ? OptionalLong.empty()
            : OptionalLong.of(whole.lastSequence()),
        count::set);
    if (purge.commit().outcomes().get(0).status() == Receipt.Status.APPLIED) {
      edit.count(count.get());
      return;
    }
    for (int lane = 0; lane < info.get().options().lanes(); lane++) {
      purgeInBatches(whole, lane, edit, client);
    }
  }

  private void purgeInBatches(Subject.Whole whole, int lane, Edit edit, Client client)
      throws IOException {
    long after = 0;
    while (true) {
      PageRequest next = PageRequest.after(after, EditCodec.MAX_OPERATIONS).inLane(lane);
      List<Position> batch =
          store.browse(whole.destination(), next).items().stream()
              .map(StoredMessage::position)
              .filter(
                  at -> at.destinationId() == whole.id() && at.sequence() <= whole.lastSequence())
              .toList();
      if (batch.isEmpty()) {
        return;
      }
      StoreTransaction transaction = client.labelled(store.begin());
      batch.forEach(transaction::acknowledge);
      client.requireWaiting();
      edit.count(
          transaction.commit().outcomes().stream()
              .filter(outcome -> outcome.status() == Receipt.Status.APPLIED)
              .count());
      after = batch.getLast().sequence();
    }
  }

  /** Records the outcome of the edit's first store operation. */
  public static void record(Edit edit, Receipt.Outcome outcome) {
    if (outcome.status() == Receipt.Status.ABSENT) {
      edit.leave(Edit.GONE);
    } else {
      edit.count(1);
    }
  }

  /** A subscription acknowledges by name and sequence, which a later topic can have too. */
  private boolean isDeclared(Subject.Stored stored) {
    return store
        .find(stored.source())
        .filter(it -> it.id() == stored.position().destinationId())
        .isPresent();
  }

  private void end(Action action, BranchId id) {
    switch (action) {
      case COMMIT -> store.dtx().forceCommit(id, receipt -> {});
      case ROLLBACK -> store.dtx().forceRollback(id);
      default -> store.dtx().forget(id);
    }
  }

  /** Adds an operation on a single message or job. Declares a missing target at once. */
  public void add(Operation operation, StoreTransaction transaction) throws IOException {
    boolean now = operation.action() == Action.RUN_NOW;
    Subject subject = operation.subject();
    if (operation.correction().isPresent()) {
      correct((Subject.Stored) subject, operation, transaction);
    } else if (operation.target().isPresent()) {
      move(subject, operation.target().get(), transaction);
    } else if (subject instanceof Subject.Stored stored) {
      stored
          .subscription()
          .ifPresentOrElse(
              name -> transaction.settle(stored.source(), name, stored.position().sequence()),
              () -> transaction.acknowledge(stored.position()));
    } else if (subject instanceof Subject.Retry retry && now) {
      transaction.retryNow(retry.position());
    } else if (subject instanceof Subject.Retry retry) {
      transaction.cancelRetry(retry.position());
    } else if (subject instanceof Subject.Job job && now) {
      transaction.runJobNow(job.queue(), job.key());
    } else if (subject instanceof Subject.Job job) {
      transaction.cancelJob(job.queue(), job.key());
    } else if (subject instanceof Subject.Append delayed && now) {
      transaction.appendNow(delayed.append());
    } else if (subject instanceof Subject.Append delayed) {
      transaction.cancel(delayed.append());
    } else {
      throw new IOException(
          "Only a broker can change %s while the store runs. Stop the application, and run the command without --online."
              .formatted(subject.location()));
    }
  }

  private void move(Subject subject, Destination target, StoreTransaction transaction) {
    if (subject instanceof Subject.Job job) {
      declare(target, job.queue());
      transaction.moveJob(job.queue(), job.key(), target);
      return;
    }
    Subject.Stored stored = (Subject.Stored) subject;
    if (stored.subscription().isPresent()) { // the other subscriptions would lose it too
      throw new IllegalArgumentException(
          "Only a broker can move messages of %s while the store runs. Stop the application, and run the command without --online."
              .formatted(stored.location()));
    }
    declare(target, stored.source());
    if (isChannel(target)) {
      transaction.deadLetter(stored.position(), target.name(), REASON);
    } else if (isChannel(stored.source())) {
      transaction.restore(stored.position(), Optional.of(target));
    } else {
      transaction.move(stored.position(), target);
    }
  }

  /** Keeps what a move keeps, except for the count of failures, which were the old body's. */
  private void correct(Subject.Stored stored, Operation operation, StoreTransaction transaction) {
    Destination target = operation.target().orElseThrow();
    Correction correction = operation.correction().orElseThrow();
    Optional<Bytes> body = correction.body();
    if (correction.form() != Correction.Form.APPLICATION
        || body.isEmpty()
        || stored.subscription().isPresent()) {
      throw new IllegalArgumentException(
          "Only a broker can correct messages of %s in this way while the store runs. Stop the application, and run the command without --online."
              .formatted(stored.location()));
    }
    StoredMessage old = store.read(stored.position()).orElse(null);
    if (old == null) {
      transaction.acknowledge(stored.position()); // its outcome says that it is gone
      return;
    }
    declare(target, stored.source());
    int lanes = store.find(target).orElseThrow().options().lanes();
    transaction.consume(stored.position());
    transaction.enqueue(
        target,
        new Message(
            old.header(),
            new Inline(body.get()),
            old.identity().filter(identity -> store.locate(target, identity).isEmpty()),
            isChannel(stored.source()) ? 0 : old.expiresAtMillis(),
            stored.position().lane() < lanes ? stored.position().lane() : 0),
        StoreTransaction.OnDuplicate.REFUSE);
  }

  private void declare(Destination target, Destination source) {
    if (store.find(target).isEmpty()) {
      Optional<DestinationInfo> model =
          store.find(source).filter(any -> !isChannel(target) && !isChannel(source));
      store.declare(
          target,
          model.map(it -> PriorityLanes.declared(store, it)).orElse(DestinationOptions.DEFAULT));
      if (model.filter(it -> PriorityLanes.wereAdded(store, it)).isPresent()) {
        store.addPriorityLanes(target);
      }
    }
  }

  private static boolean isChannel(Destination destination) {
    return destination.kind() == Kind.DEAD_LETTER_CHANNEL;
  }
}
