package io.levee.store;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * A damaged, unreadable or missing file that a {@link Scrubber} found.
 *
 * @param file the file
 * @param offset where its first damaged record or block begins; 0 in the archive
 * @param problem what is wrong there
 * @param live whether the store needs the damaged data, to read a value or to open again. If not,
 *     the store has lost nothing, but the disk may be failing
 * @param unreadableCount how many live values in a commit log segment cannot be read; 0 for a file
 *     of the index, whose damaged keys are unknown
 * @param unreadable descriptions of the first ten of those values
 * @param advice what to do
 * @param foundAt when damage was first found in this file
 */
public record ScrubFinding(
    Path file,
    long offset,
    String problem,
    boolean live,
    long unreadableCount,
    List<String> unreadable,
    String advice,
    Instant foundAt) {

  /** Copies the descriptions. */
  public ScrubFinding {
    unreadable = List.copyOf(unreadable);
  }

  /** Returns whether the file is a commit file or base of the archive. That is never live. */
  public boolean inArchive() {
    return file.toString().endsWith(".commits") || file.toString().endsWith(".base");
  }

  /** Returns the finding as one line for an operator. */
  public String message() {
    String values = "";
    if (unreadableCount > 0) {
      long more = unreadableCount - unreadable.size();
      values =
          " Unreadable: "
              + String.join("; ", unreadable)
              + (more > 0 ? "; and " + more + " more." : ".");
    }
    String where = inArchive() ? "" : " at byte " + offset;
    return file + " is damaged" + where + ": " + problem + "." + values + " " + advice;
  }
}
