package io.levee.faults.xa;

import com.arjuna.ats.jta.xa.XidImple;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.transaction.xa.Xid;

/**
 * The coordinator's log as somebody sees it who looks into its directory: each transaction that was
 * decided to commit, and is not known to be done, is a file.
 */
public final class Decisions {

  private Decisions() {}

  /** The names of the files. */
  public static Set<String> in(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return Set.of();
    }
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile)
          .map(file -> file.getFileName().toString())
          .collect(Collectors.toSet());
    }
  }

  /** The name of the file of a branch's transaction. */
  static String fileOf(Xid branch) {
    return new XidImple(branch).getTransactionUid().fileStringForm();
  }
}
