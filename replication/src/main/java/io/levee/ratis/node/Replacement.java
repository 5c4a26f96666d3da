package io.levee.ratis.node;

import io.levee.ratis.directory.Identity;
import io.levee.ratis.directory.NodeState;
import io.levee.ratis.directory.RaftFiles;
import io.levee.ratis.directory.ReplicaDirectory;
import io.levee.ratis.directory.Vote;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;

/**
 * A downloaded copy of the store, ready to replace the node's own.
 *
 * @param spentVote present if the copy contains all that the node may have confirmed. It then
 *     replaces the node's vote, and the node's log is dropped.
 */
record Replacement(SnapshotDownload.Copy copy, Optional<Vote> spentVote) {
  /**
   * Gives the copy its Raft files, and commits the install. Ratis must be stopped.
   *
   * @param setAside whether to keep the node's old files
   * @return false, with the copy deleted, if it does not cover what the node has lost by now
   */
  boolean commit(ReplicaDirectory directory, Identity identity, boolean setAside)
      throws IOException {
    UUID cluster = identity.clusterId().orElseThrow();
    RaftFiles old = directory.raftFiles(cluster);
    RaftFiles next = directory.incomingRaftFiles(cluster);
    StartCheck own = new StartCheck(identity, old);
    NodeState state = NodeState.of(identity, copy.members(), copy.entry());
    if (spentVote.isPresent()) {
      long term = Math.max(own.vote().term(), spentVote.get().term());
      next.format(Vote.of(term, spentVote.get().votedFor()), state);
    } else if (own.forgotten().isEmpty() && copy.entry().index() >= own.oldestUsableCopy()) {
      // If the log conflicts with the copy, none of its later entries can still be committed.
      boolean keepLog =
          own.log().lastIndex() > copy.entry().index() && own.conflictWith(copy.entry()).isEmpty();
      next.format(
          atLeastTheCopysTerm(own.vote()),
          state
              .withMembers(own.state().members())
              .stoppedAt(keepLog ? own.last().orElse(copy.entry()) : copy.entry())
              .withTail(own.tail()));
      if (keepLog) {
        next.addSegments(
            old.segments().stream()
                .filter(segment -> segment.firstIndex() >= own.log().firstIndex())
                .filter(
                    segment -> segment.lastIndex().orElse(Long.MAX_VALUE) > copy.entry().index())
                .toList());
      }
    } else {
      directory.abortInstall();
      return false;
    }
    directory.commitInstall(setAside);
    return true;
  }

  /** A vote that is older than the node's data would look like a lost one. */
  private Vote atLeastTheCopysTerm(Vote own) {
    return own.term() >= copy.entry().term() ? own : Vote.of(copy.entry().term(), "");
  }

  /** As {@link #commit}, for a node that has no files yet. */
  void commitFirst(ReplicaDirectory directory, Identity identity) throws IOException {
    directory
        .incomingRaftFiles(identity.clusterId().orElseThrow())
        .format(
            spentVote.orElse(Vote.of(copy.entry().term(), "")),
            NodeState.of(identity, copy.members(), copy.entry()));
    directory.commitInstall(false);
  }
}
