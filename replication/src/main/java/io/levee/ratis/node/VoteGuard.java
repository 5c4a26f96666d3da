package io.levee.ratis.node;

import io.levee.ratis.directory.RaftFiles;
import io.levee.ratis.directory.Vote;
import io.levee.ratis.log.EntryId;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.ratis.server.storage.LeveeVoteFile;

/**
 * Writes the node's term and vote durably. While the node lacks entries that it may have confirmed,
 * it withholds the vote from every candidate that could lack them too, including this node.
 */
final class VoteGuard implements LeveeVoteFile.Writer {
  /**
   * An upper bound on what the node may have confirmed.
   *
   * @param entry a log that is at least this current has every commit
   * @param holders the ids of the nodes that are known to have such a log
   */
  record Bound(EntryId entry, Set<String> holders) {}

  private final RaftFiles files;
  private final BiConsumer<String, Throwable> onFailure;
  private volatile Optional<Bound> bound;
  private volatile boolean withheld;
  private volatile IOException failure;

  VoteGuard(RaftFiles files, Optional<Bound> bound, BiConsumer<String, Throwable> onFailure) {
    this.files = files;
    this.bound = bound;
    this.onFailure = onFailure;
  }

  @Override
  public void write(long term, String votedFor) throws IOException {
    if (failure != null) {
      throw new IOException("An earlier vote could not be written", failure);
    }
    Optional<Bound> unmet =
        bound.filter(each -> !votedFor.isEmpty() && !each.holders().contains(votedFor));
    try {
      files.writeVote(Vote.of(term, unmet.isPresent() ? "" : votedFor));
    } catch (IOException e) {
      failure = e;
      onFailure.accept("cannot write its vote", e);
      throw e;
    }
    if (unmet.isPresent()) {
      withheld = true;
      throw new IOException(
          "No vote for node %s, because it may lack %s.".formatted(votedFor, unmet.get().entry()));
    }
  }

  /** Empty once the node votes freely. */
  Optional<Bound> bound() {
    return bound;
  }

  void lift() {
    bound = Optional.empty();
  }

  /** Whether a vote was withheld. After its vote for itself, Ratis does not campaign again. */
  boolean hasWithheld() {
    return withheld;
  }
}
