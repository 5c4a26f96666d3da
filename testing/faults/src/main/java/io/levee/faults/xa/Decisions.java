package io.levee.faults.xa;

import com.arjuna.ats.jta.xa.XidImple;
import io.levee.faults.system.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import javax.transaction.xa.Xid;

/**
 * The coordinator's log as somebody sees it who looks into its directory: each transaction that was
 * decided to commit, and is not known to be done, is a file.
 */
public final class Decisions {

  private Decisions() {}

  /** The names of the files. A kill before the write leaves an empty one, which decides nothing. */
  public static Set<String> in(Path directory) throws IOException {
    // A running coordinator deletes the file of each transaction that it completes.
    return Directories.files(directory).stream()
        .filter(file -> directory.resolve(file).toFile().length() > 0)
        .map(file -> file.getFileName().toString())
        .collect(Collectors.toSet());
  }

  /** The name of the file of a branch's transaction. */
  public static String fileOf(Xid branch) {
    return new XidImple(branch).getTransactionUid().fileStringForm();
  }
}
