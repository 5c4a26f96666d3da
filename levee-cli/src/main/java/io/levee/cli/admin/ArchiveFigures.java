package io.levee.cli.admin;

import io.levee.cli.console.Plural;
import io.levee.store.ArchiveStatus;
import java.util.Locale;

/**
 * The JSON field {@code archive} of {@code levee stats}: the part of {@link ArchiveStatus} that a
 * store records with its last commit.
 *
 * @param missing whether the store cannot find its files, which is the only error that it records
 */
record ArchiveFigures(
    long archivedCommit,
    long lagCommits,
    long lagMillis,
    long gaps,
    boolean restorable,
    boolean missing) {

  static ArchiveFigures of(ArchiveStatus status) {
    return new ArchiveFigures(
        status.archivedCommit(),
        status.lagCommits(),
        status.lagMillis(),
        status.gaps(),
        status.restorable(),
        !status.error().isEmpty());
  }

  String text() {
    String lag =
        lagCommits == 0
            ? "no lag"
            : String.format(
                Locale.ROOT, "lag %s (%,.1f s)", Plural.of(lagCommits, "commit"), lagMillis / 1e3);
    String state =
        restorable
            ? "restorable to commit " + archivedCommit
            : missing
                ? "NOT FOUND (is its disk mounted?)"
                : "NOT restorable until the next base backup is complete";
    return String.join(", ", state, lag, Plural.of(gaps, "gap"));
  }
}
