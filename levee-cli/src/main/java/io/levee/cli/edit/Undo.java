package io.levee.cli.edit;

import io.levee.cli.admin.Inspection;
import io.levee.cli.console.Plural;
import io.levee.leveldb.edit.ArchiveHint;
import io.levee.leveldb.edit.EditCodec.Owner;
import java.io.File;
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
   * @param commands for a shell, in this order
   * @param notes what to know before running them
   */
  record Steps(List<String> commands, List<String> notes) {
    List<String> lines() {
      List<String> lines = new ArrayList<>();
      lines.add(commands.size() > 1 ? "To undo it, run:" : "To get these messages back, run:");
      commands.forEach(command -> lines.add("  " + command));
      lines.addAll(notes);
      return lines;
    }
  }

  final long label = new SecureRandom().nextLong(1L << 44, 1L << 48);

  private final Path store;
  private final String source;
  private final boolean running;
  private final boolean resends;
  private long firstCommit;
  private Optional<Owner> end = Optional.empty();

  /** {@code source} has its prefix. Only an import can bring back {@code delayed} jobs. */
  Undo(Inspection inspection, String source, boolean delayed) throws IOException {
    this.source = source;
    store = inspection.place().path().toAbsolutePath();
    running = inspection.isRunning();
    resends = inspection.isBrokers() && source.startsWith("queue://") && !delayed;
  }

  void beginAfter(long commit) {
    firstCommit = commit + 1;
  }

  void end(Owner owner) {
    end = Optional.of(owner);
  }

  Steps steps(long nonPersistent) {
    Optional<String> archive = ArchiveHint.read(store);
    Optional<String> url = end.flatMap(Owner::url);
    String file = "undo-%x.jsonl".formatted(label);
    List<String> commands = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    commands.add(
        "levee export %s %s --destination %s --edit %x --since commit:%d%s"
            .formatted(
                quote(archive.orElse("ARCHIVE")),
                file,
                quote(source),
                label,
                firstCommit,
                end.map(owner -> " --until commit:" + owner.commit()).orElse("")));
    if (archive.isEmpty()) {
      notes.add("Replace ARCHIVE with the archive's directory.");
    }
    if (!running) {
      notes.add("The archive gets this edit when the broker or application next starts.");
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
    } else if (source.startsWith("topic://") || source.startsWith("log://")) {
      notes.add("Publishing them again would also reach the subscribers that have processed them.");
    } else {
      commands.add("levee import %s %s".formatted(file, quote(store.toString())));
      notes.add("Stop the broker or application for the import.");
    }
    if (nonPersistent > 0) {
      notes.add("No archive has the " + Plural.of(nonPersistent, "non-persistent message") + ".");
    }
    return new Steps(commands, notes);
  }

  private static String quote(String word) {
    if (word.matches("[\\w./:-]+")) {
      return word;
    }
    return File.separatorChar == '\\' ? '"' + word + '"' : "'" + word.replace("'", "'\\''") + "'";
  }
}
