package io.levee.cli.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.levee.cli.admin.ArchiveEnd;
import io.levee.cli.console.ErrorLine;
import io.levee.cli.console.Exit;
import io.levee.cli.console.Output;
import io.levee.cli.console.Plural;
import io.levee.cli.console.ProgressBar;
import io.levee.leveldb.BackupInfo;
import io.levee.leveldb.archive.RestoredState;
import io.levee.store.PlainText;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * What the backup commands print; the components are the JSON fields.
 *
 * @param createdAt when the backup began, or the time of the commit that an archive restored
 * @param timeline null unless an archive was restored
 * @param inDoubt the ids of the XA branches; null except after a restore
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record BackupReport(
    String backup,
    String storeId,
    long commitNumber,
    String createdAt,
    long bytes,
    long copiedBytes,
    List<String> warnings,
    String timeline,
    List<String> inDoubt) {

  static BackupReport of(Path backup, BackupInfo info) {
    return new BackupReport(
        backup.toAbsolutePath().toString(),
        info.storeId().toString(),
        info.commitNumber(),
        info.createdAt().toString(),
        info.bytes(),
        info.copiedBytes(),
        info.warnings(),
        null,
        null);
  }

  static BackupReport of(Path archive, RestoredState state) {
    return new BackupReport(
        archive.toAbsolutePath().toString(),
        state.storeId().toString(),
        state.commitNumber(),
        state.committedAt().toString(),
        state.bytes(),
        state.bytes(),
        state.warnings(),
        state.timeline(),
        null);
  }

  BackupReport withInDoubt(List<String> branches) {
    return new BackupReport(
        backup, storeId, commitNumber, createdAt, bytes, copiedBytes, warnings, timeline, branches);
  }

  /**
   * Runs {@code work} with a progress bar, prints its result and returns the exit status.
   *
   * @param command the name in front of an error
   * @param headline the first line of the text form
   */
  static int run(
      String command,
      Output output,
      String headline,
      Function<ProgressListener, BackupReport> work) {
    BackupReport report;
    try (ProgressBar bar = output.progressBar()) {
      report = work.apply(bar);
    } catch (StoreException e) {
      String line = ArchiveEnd.explain(e, "--until");
      boolean damaged = e.code() == StoreException.Code.CORRUPT;
      if (!damaged && line.equals(ErrorLine.of(e))) {
        throw e;
      }
      output.warn(command + ": " + line);
      return damaged ? Exit.BAD : Exit.FAILED;
    }
    report.warnings().forEach(output::warn);
    output.print(report, out -> report.print(headline, out));
    return Exit.DONE;
  }

  private void print(String headline, PrintWriter out) {
    out.println(PlainText.of(headline));
    out.printf(Locale.ROOT, "  Store    %s%n", storeId);
    if (timeline == null) {
      out.printf(Locale.ROOT, "  Commit   %,d%n", commitNumber);
      out.printf(Locale.ROOT, "  Created  %s%n", createdAt);
      out.printf(Locale.ROOT, "  Size     %,d bytes%n", bytes);
      out.printf(Locale.ROOT, "  Copied   %,d bytes%n", copiedBytes);
    } else {
      out.printf(Locale.ROOT, "  Timeline %s%n", timeline);
      out.printf(Locale.ROOT, "  Commit   %d%n", commitNumber); // as --until takes it
      out.printf(Locale.ROOT, "  Time     %s%n", createdAt);
      out.printf(Locale.ROOT, "  Read     %,d bytes%n", bytes);
    }
    if (inDoubt != null) {
      out.println("  In doubt " + Plural.of(inDoubt.size(), "XA branch", "XA branches"));
      inDoubt.forEach(branch -> out.println("    " + PlainText.of(branch)));
      if (!inDoubt.isEmpty()) {
        out.println(
            "Their transaction manager may have completed them since. See 'levee xa list'.");
      }
      out.println("If the original had an archive, the new store does not start without one.");
      out.println("Stop every client, and restart it once a broker runs on this store.");
    }
  }
}
