package io.levee.cli.edit;

import static io.levee.store.PlainText.quote;

import io.levee.cli.admin.Inspection;
import io.levee.cli.console.Plural;
import io.levee.leveldb.edit.ArchiveHint;
import io.levee.leveldb.edit.EditCodec.Owner;
import io.levee.leveldb.key.EditMark;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Writes the commands that bring back, from the store's archive, what one edit deletes. */
final class Undo {

  /**
   * The JSON field {@code undo}.
   *
   * @param commands for a shell, in this order, each only if the one before has succeeded
   * @param notes what to know before running them
   */
  record Steps(List<String> commands, List<String> notes) {
    List<String> lines() {
      List<String> lines = new ArrayList<>();
      if (!commands.isEmpty()) {
        lines.add(commands.size() > 1 ? "To undo it, run:" : "To get these messages back, run:");
        // A second run ends at the export, whose file exists, and so sends nothing twice.
        lines.add("  " + String.join(" && ", commands));
      }
      lines.addAll(notes);
      return lines;
    }
  }

  final long label = new SecureRandom().nextLong(1L << 44, 1L << 48);

  private final Path store;
  private final String source;
  private final boolean running;
  private final boolean resends;
  private final boolean replicated;
  private long firstCommit;
  private Optional<Owner> end = Optional.empty();

  /** {@code source} has its prefix. Only an import can bring back {@code delayed} jobs. */
  Undo(Inspection inspection, String source, boolean delayed) throws IOException {
    this.source = source;
    store = inspection.place().path().toAbsolutePath();
    running = inspection.isRunning();
    replicated = inspection.place().isOfNode();
    resends = inspection.isBrokers() && source.startsWith("queue://") && !delayed;
  }

  void beginAfter(long commit) {
    firstCommit = commit + 1;
  }

  void end(Owner owner) {
    end = Optional.of(owner);
  }

  String export(long edit) {
    return "levee export %s %s --destination %s --edit %x --since commit:%d%s"
        .formatted(
            quote(ArchiveHint.read(store).orElse("ARCHIVE")),
            file(edit),
            quote(source),
            edit,
            firstCommit,
            end.map(owner -> " --until commit:" + owner.commit()).orElse(""));
  }

  private static String file(long edit) {
    return "undo-%x.jsonl".formatted(edit);
  }

  /** {@code others} is whether it deleted any message that is in neither count. */
  Steps steps(boolean others, long dispatched, long nonPersistent) {
    Optional<String> url = end.flatMap(Owner::url);
    String file = file(label);
    List<String> commands = new ArrayList<>(List.of(export(label)));
    List<String> notes = new ArrayList<>();
    if (ArchiveHint.read(store).isEmpty()) {
      notes.add("Replace ARCHIVE with the archive's directory.");
    }
    if (!running) {
      notes.add("First start the broker or application once, so that the archive gets this edit.");
    }
    if (end.isEmpty()) {
      notes.add(
          "The edit's last commit is unknown, so first check with 'levee stats' that the archive has caught up.");
    }
    if (resends) {
      commands.add(
          "levee resend %s --queue %s --keep-repeats --expired skip%s"
              .formatted(file, quote(source), url.map(it -> " --url " + quote(it)).orElse("")));
      if (url.isEmpty()) {
        notes.add("Add --url unless the broker listens on this machine's port 61616.");
      }
    } else if (source.startsWith("log://")) {
      notes.add("Appending them again would also reach the readers that have processed them.");
    } else if (replicated) {
      notes.add("A cluster accepts no import, so the application must send them again.");
    } else {
      commands.add("levee import %s %s".formatted(file, quote(store.toString())));
      notes.add("Stop the broker or application before you run it.");
    }
    if (dispatched > 0) {
      notes.add(
          "Consumers had already received %s, which an undo leaves out. If they were not processed, resend them from this export: %s"
              .formatted(
                  Plural.of(dispatched, "deleted message"), export(EditMark.dispatched(label))));
    }
    if (nonPersistent > 0) {
      notes.add("No archive has the " + Plural.of(nonPersistent, "non-persistent message") + ".");
    }
    return new Steps(others ? commands : List.of(), notes);
  }
}
