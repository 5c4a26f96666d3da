package io.levee.narayana.recovery;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import javax.transaction.xa.Xid;

/**
 * Commit decisions that outlive their log entries, as one empty file for each branch. MariaDB can
 * confirm recovery's commit without doing it, and then hides the branch until the server restarts.
 * Nothing tells that from a real commit, so the files stay.
 */
final class KeptDecisions {

  private final Path log;

  KeptDecisions(Path log) {
    this.log = log;
  }

  void keep(Xid branch) throws IOException {
    try (FileOutputStream out = new FileOutputStream(file(branch).toFile())) {
      out.getFD().sync();
    }
  }

  boolean has(Xid branch) {
    return Files.exists(file(branch));
  }

  private Path file(Xid branch) {
    return log.resolve(HexFormat.of().formatHex(branch.getBranchQualifier()) + ".decided");
  }
}
