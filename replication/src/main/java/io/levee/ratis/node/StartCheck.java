package io.levee.ratis.node;

import io.levee.ratis.directory.Identity;
import io.levee.ratis.directory.MemberList;
import io.levee.ratis.directory.NodeState;
import io.levee.ratis.directory.RaftFiles;
import io.levee.ratis.directory.RaftLogScan;
import io.levee.ratis.directory.Vote;
import io.levee.ratis.log.Command;
import io.levee.ratis.log.EntryId;
import io.levee.ratis.log.ReplicaStore;
import io.levee.store.cluster.Peer;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Reads a stopped node's Raft files, and decides what the node needs before it may vote. It changes
 * no file.
 */
final class StartCheck {
  /** What a node needs from its peers. */
  enum Need {
    /** Their last entries, because the end of its own log is in doubt. */
    LAST_ENTRIES,
    /** A copy of the store. Its vote and the end of its log are intact. */
    STORE,
    /**
     * A copy with all that it may have confirmed, and the highest term in which it may have voted.
     */
    EVERYTHING
  }

  /** Keeps Ratis from starting until {@link NodeRecovery} has met the need. */
  static final class RecoveryNeeded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final Need need;
    final transient StartCheck files;

    private RecoveryNeeded(Need need, String reason, StartCheck files) {
      super(reason, null, false, false);
      this.need = need;
      this.files = files;
    }
  }

  private final Identity identity;
  private final RaftLogScan log;
  private final List<String> damage = new ArrayList<>();
  private final Optional<Vote> vote;
  private final Optional<NodeState> state;
  private final MemberList ratisMembers;
  private final Deque<Long> partsInDoubt = new ArrayDeque<>();
  private long committedPart = -1;
  private MemberList members;
  private Optional<EntryId> applied = Optional.empty();
  private String peerEvidence = "";

  private interface Reader<T> {
    Optional<T> read() throws IOException;
  }

  StartCheck(Identity identity, RaftFiles files) throws IOException {
    this.identity = identity;
    log = RaftLogScan.of(files.segments(), this::countPart, this::countPart);
    vote = read(RaftFiles.VOTE, files::readVote, true);
    state = read(RaftFiles.STATE, files::readState, vote.filter(Vote::checksummed).isPresent());
    members = state.isPresent() ? state.get().members() : uncheckedMembers(files);
    ratisMembers = readIfIntact(files);
    state.map(NodeState::forgotten).filter(text -> !text.isEmpty()).ifPresent(damage::add);
    if (!log.damageAfterLast().isEmpty()) {
      damage.add("its Raft log " + log.damageAfterLast());
    }
  }

  /** A leader submits a part only when all parts but the previous one are committed. */
  private void countPart(LogEntryProto entry) {
    if (Command.Part.matches(
        entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer(), entry.getTerm())) {
      partsInDoubt.add(entry.getIndex());
      if (partsInDoubt.size() > ReplicatedEngine.MAX_IN_FLIGHT) {
        committedPart = partsInDoubt.remove();
      }
    }
  }

  private <T> Optional<T> read(String name, Reader<T> reader, boolean required) throws IOException {
    try {
      Optional<T> content = reader.read();
      if (content.isEmpty() && required) {
        damage.add(name + " is missing");
      }
      return content;
    } catch (IllegalArgumentException e) {
      damage.add(name + " is damaged (" + e.getMessage() + ")");
      return Optional.empty();
    }
  }

  private static MemberList readIfIntact(RaftFiles files) throws IOException {
    try {
      return files.readMembers();
    } catch (IllegalArgumentException e) {
      return MemberList.NONE; // the start rewrites the file
    }
  }

  /** A node of replication format 1 has only Ratis's file, which the log can confirm. */
  private MemberList uncheckedMembers(RaftFiles files) throws IOException {
    MemberList stored =
        read(RaftFiles.MEMBERS, () -> Optional.of(files.readMembers()), true)
            .orElse(MemberList.NONE);
    if (log.entry(stored.index()).isPresent() && !log.members(stored.index()).equals(stored)) {
      damage.add(RaftFiles.MEMBERS + " differs from the Raft log");
      return MemberList.NONE;
    }
    return stored;
  }

  /**
   * Compares the Raft files with a store that has applied {@code entry}.
   *
   * @throws RecoveryNeeded unless the store and the log together are complete
   */
  void requireComplete(EntryId entry, EntryId snapshot) {
    applied = Optional.of(entry);
    if (lastIndex() < entry.index() || (log.isEmpty() && snapshot.index() < entry.index())) {
      damage.add("its Raft log ends before " + entry + ", which its store has applied");
    }
    // A release that the node was rolled back to has changed the members only in Ratis's files.
    members = members.orNewer(log.members(entry.index()));
    if (ratisMembers.index() > members.index()
        && ratisMembers.index() <= entry.index()
        && !ratisMembers.peers().equals(members.peers())) {
      if (olderReleaseRan()) {
        members = ratisMembers;
      } else {
        damage.add(RaftFiles.MEMBERS + " lists other members than " + RaftFiles.STATE);
      }
    }
    if (members.index() < 0 && entry.index() >= 0 && (log.isEmpty() || log.firstIndex() > 0)) {
      damage.add("its member list is missing");
    }
    requireNothingForgotten();
    if (log.firstIndex() > entry.index() + 1) {
      String cause = log.damageBeforeFirst().isEmpty() ? "" : ": " + log.damageBeforeFirst();
      throw new RecoveryNeeded(
          Need.STORE,
          "it has lost the entries from %d to %d%s"
              .formatted(entry.index() + 1, log.firstIndex() - 1, cause),
          this);
    }
  }

  /** A release of replication format 1 writes only Ratis's files, so the others may be stale. */
  private boolean olderReleaseRan() {
    boolean grewAfterStop =
        state
            .filter(NodeState::stopped)
            .flatMap(own -> last().filter(end -> end.compareTo(own.last()) > 0))
            .isPresent();
    return grewAfterStop || vote.filter(own -> !own.checksummed()).isPresent();
  }

  /** The log's entry that cannot be in one history with {@code entry}, if it has one. */
  Optional<EntryId> conflictWith(EntryId entry) {
    return log.entry(Math.max(log.firstIndex(), Math.min(entry.index(), log.lastIndex())))
        .filter(inLog -> ReplicaStore.conflict(inLog, entry));
  }

  /** What a node needs whose store is unusable because of {@code problem}. */
  RecoveryNeeded withoutStore(String problem) {
    if (log.isEmpty() && state.filter(NodeState::stopped).isEmpty()) {
      damage.add("it has no Raft log");
    }
    if (!forgotten().isEmpty()) {
      damage.add(problem);
      return needsEverything();
    }
    return new RecoveryNeeded(Need.STORE, problem, this);
  }

  /** Throws for a peer's proof that this node has lost entries. */
  void forgot(String evidence) {
    damage.add(evidence);
    peerEvidence = evidence;
    throw needsEverything();
  }

  /** Stores what {@link #forgot} was told, because the next leader may not know it. */
  void recordEvidence(RaftFiles files) throws IOException {
    if (!peerEvidence.isEmpty()) {
      files.writeState(state().withForgotten(peerEvidence));
    }
  }

  private void requireNothingForgotten() {
    if (!forgotten().isEmpty()) {
      throw needsEverything();
    }
  }

  private RecoveryNeeded needsEverything() {
    return new RecoveryNeeded(Need.EVERYTHING, String.join("; ", forgotten()), this);
  }

  /** The signs that the node has lost votes or entries that it had confirmed. */
  List<String> forgotten() {
    List<String> signs = new ArrayList<>(damage);
    if (endsEarly() && state.orElseThrow().stopped()) {
      signs.add(
          "its Raft log ends before " + state.get().last() + ", which it had when it stopped");
    }
    if (vote.isPresent() && last().filter(end -> end.term() > vote.get().term()).isPresent()) {
      signs.add(RaftFiles.VOTE + " is older than its Raft log");
    }
    return signs;
  }

  private boolean endsEarly() {
    return state.isPresent()
        && last().filter(end -> end.compareTo(state.get().last()) < 0).isPresent();
  }

  /** Throws unless the log is known to end with the last entry that the node has written. */
  void requireWholeTail() {
    if (tail() != RaftLogScan.Tail.WHOLE) {
      throw new RecoveryNeeded(
          Need.LAST_ENTRIES,
          "the end of its Raft log is " + (tail() == RaftLogScan.Tail.TORN ? "torn" : "damaged"),
          this);
    }
  }

  /** As {@link RaftLogScan#destroyedThrough}, unless the log is known to be complete. */
  long destroyedThrough() {
    return tail() == RaftLogScan.Tail.DAMAGED ? log.destroyedThrough() : -1;
  }

  /** After a crash, a log without preallocated space may have been cut between two entries. */
  RaftLogScan.Tail tail() {
    boolean mayBeCut =
        state.isPresent()
            && !state.get().stopped()
            && !log.isPadded()
            && !((log.isOpen() || log.isEmpty()) && last().equals(Optional.of(state.get().last())));
    return state
        .map(own -> own.tailOf(log))
        .orElse(log.tail())
        .orWorse(mayBeCut || endsEarly() ? RaftLogScan.Tail.TORN : RaftLogScan.Tail.WHOLE);
  }

  /** The last entry in the log, or else in the store. Empty if neither tells it. */
  Optional<EntryId> last() {
    return log.entry(log.lastIndex())
        .or(() -> applied.filter(entry -> entry.index() == lastIndex()));
  }

  long lastIndex() {
    return log.isEmpty() ? applied.map(EntryId::index).orElse(-1L) : log.lastIndex();
  }

  /** The oldest entry that a copy of the store must contain, so that the log can continue it. */
  long oldestUsableCopy() {
    long own = log.isEmpty() ? state().last().index() : log.firstIndex() - 1;
    return Math.max(own, appliedIndex());
  }

  /** Returns -1 if the store could not be read. */
  long appliedIndex() {
    return applied.map(EntryId::index).orElse(-1L);
  }

  /** The last entry that the files prove to be committed. A power cut sets only the store back. */
  long commitIndex() {
    return Math.max(appliedIndex(), committedPart);
  }

  RaftLogScan log() {
    return log;
  }

  /** Term 0 if the vote is lost. */
  Vote vote() {
    return vote.map(own -> Vote.of(own.term(), own.votedFor())).orElse(Vote.of(0, ""));
  }

  /** The recorded state, with the tail as it was found. */
  NodeState state() {
    return state
        .orElse(NodeState.of(identity, members, EntryId.NONE))
        .withMembers(members)
        .withTail(tail());
  }

  /** The members as far as the files tell, also those of a change that may not be committed. */
  List<Peer> peers() {
    MemberList newest = members.orNewer(log.members(Long.MAX_VALUE));
    return newest.index() < 0 ? identity.founding().orElseThrow().peers() : newest.peers();
  }
}
