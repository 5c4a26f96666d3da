package io.levee.faults.xa;

import com.arjuna.ats.jta.xa.XidImple;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.Set;
import javax.transaction.xa.Xid;

/**
 * The coordinator's log as somebody sees it who looks into its directory: each transaction that was
 * decided to commit, and is not known to be done, is a file.
 */
public final class Decisions {

  private Decisions() {}

  /** The names of the files. A kill before the write leaves an empty one, which decides nothing. */
  public static Set<String> in(Path directory) throws IOException {
    Set<String> names = new HashSet<>();
    Files.walkFileTree(
        directory,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.size() > 0) {
              names.add(file.getFileName().toString());
            }
            return FileVisitResult.CONTINUE;
          }

          /** A running coordinator deletes the file of each transaction that it completes. */
          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            if (e instanceof NoSuchFileException) {
              return FileVisitResult.CONTINUE;
            }
            throw e;
          }
        });
    return names;
  }

  /** The name of the file of a branch's transaction. */
  public static String fileOf(Xid branch) {
    return new XidImple(branch).getTransactionUid().fileStringForm();
  }
}
