package io.levee.ratis.node;

import io.levee.engine.EngineException;
import io.levee.ratis.control.ControlClient;
import io.levee.ratis.control.ControlException;
import io.levee.ratis.control.NodeReport;
import io.levee.ratis.control.Survey;
import io.levee.ratis.directory.FileTrees;
import io.levee.ratis.directory.RaftFiles;
import io.levee.ratis.directory.RaftLogScan;
import io.levee.ratis.directory.Vote;
import io.levee.ratis.log.EntryId;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets from the other nodes what this node has lost. Used by one thread at a time, except for
 * {@link #waitingFor}. docs/internals/decisions/031-self-healing.md explains why each rule is safe.
 */
final class NodeRecovery {
  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);

  /** A follower this close to the most current node can spare the leader the work of a copy. */
  private static final long CLOSE_ENTRIES = 1000;

  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final String ACCEPT_THE_LOSS =
      "To accept the loss, stop all nodes, run 'levee cluster detach --accept-loss' on the one with"
          + " the highest commit index that allows it, and start a new cluster from that store.";

  /** The recovery cannot go on now. The message says what it waits for. */
  private static final class Blocked extends Exception {
    private static final long serialVersionUID = 1L;

    Blocked(String message) {
      super(message, null, false, false);
    }
  }

  private final NodeContext node;
  private final SnapshotDownload download;
  private final LogHoldRenewal holds;
  private volatile String waitingFor = "";
  private volatile String lastFailure = "";
  private long pauseNanos;
  private long notBeforeNanos = System.nanoTime();

  NodeRecovery(NodeContext node, SnapshotDownload download, LogHoldRenewal holds) {
    this.node = node;
    this.download = download;
    this.holds = holds;
  }

  /**
   * Learns up to which entry this node may have confirmed commits. Ratis must be stopped.
   *
   * @param earlier the bound with which this node has run until now, if it has
   * @return empty if the peers cannot tell yet
   */
  Optional<VoteGuard.Bound> findBound(
      UUID cluster, StartCheck own, Optional<VoteGuard.Bound> earlier) {
    Survey others = node.askCluster(cluster, own.peers());
    try {
      VoteGuard.Bound bound;
      try {
        bound = boundFromAll(own, others);
      } catch (Blocked e) {
        Optional<NodeReport> leader = others.leader();
        bound =
            leader.isPresent()
                ? new VoteGuard.Bound(
                    confirm(cluster, leader.get()), Set.of(leader.get().status().nodeId()))
                : earlier
                    .map(known -> withHolders(known.entry(), others))
                    .filter(known -> !known.holders().isEmpty())
                    .orElseThrow(() -> e);
      }
      waitingFor = "";
      return Optional.of(bound);
    } catch (Blocked e) {
      waitFor(e.getMessage());
      return Optional.empty();
    }
  }

  private static VoteGuard.Bound withHolders(EntryId entry, Survey others) {
    return new VoteGuard.Bound(
        entry,
        others.reports().values().stream()
            .filter(
                report -> report.lastEntry().filter(last -> last.compareTo(entry) >= 0).isPresent())
            .map(report -> report.status().nodeId())
            .collect(Collectors.toSet()));
  }

  /** Every commit is intact on some node, so the most current of all logs has them all. */
  private VoteGuard.Bound boundFromAll(StartCheck own, Survey others) throws Blocked {
    Set<Peer> members = new LinkedHashSet<>(own.peers());
    others.reports().values().forEach(report -> members.addAll(report.status().members()));
    Map<String, EntryId> ends = new HashMap<>();
    ends.put(node.self().id(), own.last().orElseThrow());
    long committed = -1;
    long destroyedElsewhere = -1;
    for (NodeReport report : answersOf(members, others)) {
      String id = report.status().nodeId();
      committed = Math.max(committed, report.status().commitIndex());
      destroyedElsewhere = Math.max(destroyedElsewhere, report.destroyedThrough());
      if (report.lastEntry().isPresent()) {
        ends.put(id, report.lastEntry().get());
      } else if (!report.isDamaged() || own.tail() == RaftLogScan.Tail.DAMAGED) {
        throw new Blocked(
            "Node %s cannot tell its last entry, and there is no leader.".formatted(id));
      }
    }
    EntryId newest = Collections.max(ends.values());
    if (newest.index() < committed) {
      throw new Blocked(
          "Entry %d was committed, but no healthy node has it. %s %s"
              .formatted(committed, problems(others), ACCEPT_THE_LOSS));
    }
    if (newest.index() < Math.min(own.destroyedThrough(), destroyedElsewhere)) {
      throw new Blocked(
          "Entry %d may have been committed, but two disks have damaged it and no node has it. %s %s"
              .formatted(newest.index() + 1, problems(others), ACCEPT_THE_LOSS));
    }
    ends.values().removeIf(end -> !end.equals(newest));
    return new VoteGuard.Bound(newest, Set.copyOf(ends.keySet()));
  }

  /**
   * Downloads a copy that contains all that this node may have confirmed. Ratis must be stopped.
   *
   * @param peers the members as far as this node knows
   * @return empty if that is not possible now
   */
  Optional<Replacement> fetchEverything(UUID cluster, List<Peer> peers) throws IOException {
    return attempt(() -> {
      Survey others = node.askCluster(cluster, peers);
      NodeReport leader =
          others
              .leader()
              .orElseThrow(
                  () -> new Blocked("The other members have no leader. " + problems(others)));
      // A candidate records its term before it asks for a vote.
      long term =
          answersOf(leader.status().members(), others).stream()
              .mapToLong(report -> report.status().term())
              .max()
              .orElse(0);
      EntryId confirmed = confirm(cluster, leader);
      Vote spent = Vote.of(Math.max(term, confirmed.term()), node.self().id());
      return new Replacement(copy(cluster, peers, confirmed.index()), Optional.of(spent));
    });
  }

  /** Downloads a copy that contains entry {@code oldest}. Empty if that is not possible now. */
  Optional<Replacement> fetchStore(UUID cluster, List<Peer> peers, long oldest) throws IOException {
    return attempt(() -> new Replacement(copy(cluster, peers, oldest), Optional.empty()));
  }

  private interface Fetch {
    Replacement run() throws Blocked, IOException;
  }

  /** False during the pause after a failed attempt. */
  boolean isDue() {
    return System.nanoTime() - notBeforeNanos >= 0;
  }

  private Optional<Replacement> attempt(Fetch fetch) throws IOException {
    if (!isDue()) {
      return Optional.empty();
    }
    try {
      Replacement result = fetch.run();
      waitingFor = "";
      lastFailure = "";
      pauseNanos = 0;
      return Optional.of(result);
    } catch (Blocked e) {
      holds.release();
      waitFor(e.getMessage());
      notBeforeNanos = System.nanoTime() + Math.max(pauseNanos, TimeUnit.MILLISECONDS.toNanos(300));
      return Optional.empty();
    }
  }

  /** Has the leader commit an entry, which it can do only without this node. */
  private EntryId confirm(UUID cluster, NodeReport leader) throws Blocked {
    try (ControlClient client = node.connect(leader.identity().node())) {
      long index = client.confirm(cluster);
      return new EntryId(client.report().status().term(), index);
    } catch (ControlException e) {
      throw new Blocked("The leader has not committed without this node. " + e.getMessage());
    }
  }

  private SnapshotDownload.Copy copy(UUID cluster, List<Peer> peers, long oldest)
      throws Blocked, IOException {
    Survey others = node.askCluster(cluster, peers);
    List<NodeReport> sources = sources(others, oldest);
    if (sources.isEmpty()) {
      throw new Blocked(
          "No healthy node has applied entry %d. %s"
              .formatted(Math.max(0, oldest), problems(others)));
    }
    if (holds.isCatchingUp()) {
      download.doubleRate();
    } else if (lastFailure.isEmpty()) {
      download.resetRate();
    }
    String failure = "";
    for (NodeReport source : sources) {
      holds.start(cluster, others, source.status().appliedIndex());
      try {
        SnapshotDownload.Copy copy = download.run(source.identity().node(), cluster, oldest);
        holds.copyFinished();
        return copy;
      } catch (ControlException | EngineException e) {
        if (e instanceof EngineException own) {
          if (own.code() != EngineException.Code.DISK_FULL && !RaftFiles.isDiskFull(own)) {
            throw e;
          }
          makeRoom();
        }
        if (download.isCancelled()) {
          throw new Blocked(waitingFor);
        }
        failure =
            e instanceof EngineException
                ? "The disk has no room for the copy (" + e.getMessage() + ")"
                : e.getMessage();
        lastFailure = "The last attempt failed: " + failure;
        log.warn("Node {} could not copy the store: {}", node.self().id(), failure);
      }
    }
    pauseNanos = Math.min(MAX_PAUSE_NANOS, Math.max(TimeUnit.SECONDS.toNanos(1), 2 * pauseNanos));
    throw new Blocked("Could not copy the store; trying again. " + failure);
  }

  /** An earlier heal has replaced these files, and a healthy node is known to exist. */
  private void makeRoom() throws IOException {
    Path old = node.directory().setAside();
    if (Files.exists(old)) {
      log.warn("Node {} deletes {} to make room for a copy of the store.", node.self().id(), old);
      FileTrees.delete(old);
    }
  }

  /** The healthy nodes, best first. */
  private static List<NodeReport> sources(Survey others, long oldest) {
    List<NodeReport> healthy =
        others.reports().values().stream()
            .filter(report -> report.isRunning() && !report.isDamaged())
            .filter(report -> report.status().appliedIndex() >= oldest)
            .toList();
    long best = healthy.stream().mapToLong(each -> each.status().appliedIndex()).max().orElse(0);
    ToIntFunction<NodeReport> rank =
        report -> {
          if (report.isStalled() || best - report.status().appliedIndex() > CLOSE_ENTRIES) {
            return 3;
          }
          return report.status().role() == ReplicaRole.LEADER ? 2 : 1;
        };
    return healthy.stream().sorted(Comparator.comparingInt(rank)).toList();
  }

  /** The reports of all {@code members} but this node. */
  private List<NodeReport> answersOf(Collection<Peer> members, Survey others) throws Blocked {
    List<NodeReport> reports = new ArrayList<>();
    for (Peer member : members) {
      NodeReport report = others.reports().get(member);
      if (report != null) {
        if (!report.isRunning() && !report.isDamaged() && report.lastEntry().isEmpty()) {
          throw new Blocked("Node %s cannot tell its term yet.".formatted(member.id()));
        }
        reports.add(report);
      } else if (!member.equals(node.self())) {
        throw new Blocked(
            "All other members must answer. Start node %s%s. %s"
                .formatted(
                    member.id(),
                    others.leader().isPresent() ? ", or remove it" : "",
                    problems(others)));
      }
    }
    return reports;
  }

  private static String problems(Survey others) {
    return Stream.concat(
            others.errors().values().stream().map(ControlException::getMessage),
            others.reports().values().stream()
                .filter(NodeReport::isDamaged)
                .map(report -> "Node " + report.status().nodeId() + " is damaged too."))
        .collect(Collectors.joining(" "));
  }

  private void waitFor(String what) {
    if (!what.strip().equals(waitingFor)) {
      waitingFor = what.strip();
      log.warn("Node {} cannot recover yet. {}", node.self().id(), waitingFor);
    }
  }

  /** Empty unless a copy has failed since the last one that succeeded. */
  String lastFailure() {
    return lastFailure;
  }

  /** Empty unless the last attempt was blocked. */
  String waitingFor() {
    return waitingFor;
  }
}
