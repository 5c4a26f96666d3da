package io.levee.cli.edit;

import io.levee.activemq.schema.JobEntry;
import io.levee.activemq.schema.NoLocalNote;
import io.levee.cli.admin.OnlineEditor;
import io.levee.cli.edit.Action.Change;
import io.levee.cli.message.FoundMessage;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.EditCodec.Owner;
import io.levee.leveldb.edit.Editor;
import io.levee.leveldb.edit.StoreEditor;
import io.levee.leveldb.edit.Subject;
import io.levee.store.MessageStore;
import io.levee.store.Receipt.Outcome;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Commits the batches of an edit. */
sealed interface EditWriter {

  /** How much a change counts towards the size of its batch. */
  long bytes(Change change, FoundMessage message);

  /** Commits the changes, and records each outcome in its key. */
  void write(Map<Edit, Change> batch) throws IOException;

  /** Applies an edit of a whole source, such as a purge in one step. */
  void apply(Edit edit) throws IOException;

  /** Ends the edit of one source, and returns its last commit. */
  Owner end() throws IOException;

  /** Writes to a store that the command has opened itself. */
  record Offline(MessageStore store, Editor.Client client) implements EditWriter {
    @Override
    public long bytes(Change change, FoundMessage message) {
      return change.bytes();
    }

    @Override
    public void write(Map<Edit, Change> batch) throws IOException {
      StoreTransaction transaction = client.labelled(store.begin());
      int[] firstOutcomes = new int[batch.size()];
      int index = 0;
      for (Change change : batch.values()) {
        firstOutcomes[index++] = transaction.size();
        if (change.offline().isPresent()) {
          change.offline().get().addTo(transaction);
        } else if (change.operation().subject() instanceof Subject.Scheduled job) {
          JobEntry.delete(job, transaction);
        } else {
          new StoreEditor(store).add(change.operation(), transaction);
        }
      }
      List<Outcome> outcomes = transaction.commit().outcomes();
      index = 0;
      for (Edit edit : batch.keySet()) {
        StoreEditor.record(edit, outcomes.get(firstOutcomes[index++]));
      }
    }

    @Override
    public void apply(Edit edit) throws IOException {
      new StoreEditor(store).apply(List.of(edit), client);
      if (edit.changed() > 0 && edit.subject() instanceof Subject.Removal removal) {
        removal.subscription().ifPresent(name -> NoLocalNote.delete(store, name));
      }
    }

    @Override
    public Owner end() {
      return new Owner(store.status().commitNumber(), Optional.empty());
    }
  }

  /** Asks the process that has the store open. */
  record Online(OnlineEditor owner) implements EditWriter {

    /** Twice the most bytes of a character, so that a request stays below its limit. */
    private static final int NAME_WEIGHT = 6;

    /** A broker loads each message. */
    @Override
    public long bytes(Change change, FoundMessage message) {
      int names =
          change.operation().subject().location().length()
              + change.operation().target().map(it -> it.name().length()).orElse(0)
              + message.id().orElse("").length();
      return Math.max(change.bytes(), message.body().size()) + (long) NAME_WEIGHT * names;
    }

    @Override
    public void write(Map<Edit, Change> batch) throws IOException {
      owner.apply(List.copyOf(batch.keySet()));
    }

    @Override
    public void apply(Edit edit) throws IOException {
      owner.apply(List.of(edit));
    }

    @Override
    public Owner end() throws IOException {
      return owner.requireAccepting();
    }
  }
}
