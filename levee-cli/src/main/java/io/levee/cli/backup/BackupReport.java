package io.levee.cli.backup;

import io.levee.cli.console.ErrorLine;
import io.levee.cli.console.Exit;
import io.levee.cli.console.Output;
import io.levee.cli.console.Printable;
import io.levee.cli.console.ProgressBar;
import io.levee.leveldb.BackupInfo;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** What the backup commands print; the components are the JSON fields. */
record BackupReport(
    String backup,
    String storeId,
    long commitNumber,
    String createdAt,
    long bytes,
    long copiedBytes,
    List<String> warnings) {

  /**
   * Runs {@code work} with a progress bar, prints its result and returns the exit status.
   *
   * @param command the name in front of an error
   * @param headline the first line of the text form
   */
  static int run(
      String command,
      Output output,
      Path backup,
      String headline,
      Function<ProgressListener, BackupInfo> work) {
    BackupInfo info;
    try (ProgressBar bar = output.progressBar()) {
      info = work.apply(bar);
    } catch (StoreException e) {
      if (e.code() != StoreException.Code.CORRUPT) {
        throw e;
      }
      output.warn(command + ": " + ErrorLine.of(e));
      return Exit.BAD;
    }
    info.warnings().forEach(output::warn);
    BackupReport report =
        new BackupReport(
            backup.toAbsolutePath().toString(),
            info.storeId().toString(),
            info.commitNumber(),
            info.createdAt().toString(),
            info.bytes(),
            info.copiedBytes(),
            info.warnings());
    output.print(
        report,
        out -> {
          out.println(Printable.of(headline));
          out.printf(Locale.ROOT, "  Store    %s%n", report.storeId());
          out.printf(Locale.ROOT, "  Commit   %,d%n", report.commitNumber());
          out.printf(Locale.ROOT, "  Created  %s%n", report.createdAt());
          out.printf(Locale.ROOT, "  Size     %,d bytes%n", report.bytes());
          out.printf(Locale.ROOT, "  Copied   %,d bytes%n", report.copiedBytes());
        });
    return Exit.DONE;
  }
}
