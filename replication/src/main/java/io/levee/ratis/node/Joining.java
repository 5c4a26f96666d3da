package io.levee.ratis.node;

import static io.levee.ratis.node.NodeErrors.refusal;

import io.levee.engine.Engine;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.ratis.control.NodeReport;
import io.levee.ratis.control.Survey;
import io.levee.ratis.directory.Identity;
import io.levee.ratis.directory.InitialMembership;
import io.levee.ratis.directory.MemberList;
import io.levee.ratis.directory.NodeState;
import io.levee.ratis.directory.ReplicaDirectory;
import io.levee.ratis.directory.Vote;
import io.levee.ratis.log.EntryId;
import io.levee.ratis.log.ReplicaStore;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaOptions;
import io.levee.store.cluster.ReplicaStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a directory from its first start to a formatted node. Each step is recorded in the {@link
 * Identity}, and is repeated after a crash. Used by one thread at a time, except for the getters.
 */
final class Joining {

  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);

  private final NodeContext node;
  private final ReplicaDirectory directory;
  private final NodeRecovery recovery;
  private final boolean hasSingleStore;
  private final Survey firstSurvey;
  private volatile Identity identity;
  private volatile String waitingFor = "";

  /** Reads the directory and asks the running peers. Writes nothing if the node is refused. */
  Joining(NodeContext node, NodeRecovery recovery) throws IOException {
    this.node = node;
    this.directory = node.directory();
    this.recovery = recovery;
    Optional<Identity> stored = directory.readIdentity();
    identity =
        stored
            .filter(known -> known.founding().isPresent() || known.node().equals(node.self()))
            .orElseGet(() -> Identity.fresh(node.self()));
    if (!identity.node().equals(node.self())) {
      throw refusal(
          ("The directory %s belongs to node %s of cluster %s, but this node is set up as %s."
                  + " Correct the directory, the node id or the peer list. To move a node to"
                  + " another address, remove it and add it with an empty directory.")
              .formatted(
                  directory.root(),
                  identity.node(),
                  identity.clusterId().orElseThrow(),
                  node.self()));
    }
    hasSingleStore = identity.founding().isEmpty() && checkUnclaimed();
    requireOwnAddress();
    Admission admission = ask();
    admission.requireMatchingTls();
    admission.requireSupportedFormats();
    admission.requireFit();
    firstSurvey = admission.others();
    if (identity.founding().isEmpty()) {
      findCluster(admission); // for its refusals
    }
    if (!stored.equals(Optional.of(identity))) {
      directory.writeIdentity(identity);
    }
    if (identity.founding().isPresent() && !identity.formatted()) {
      directory.clearSetUp();
    }
  }

  private Optional<InitialMembership> findCluster(Admission admission) {
    Optional<InitialMembership> cluster =
        admission.findCluster(hasSingleStore, node.options().rejoinEmpty());
    if (!node.storeOptions().createIfMissing().orElse(true)
        && cluster.filter(found -> !found.isSeeded()).isPresent()
        && admission.others().reports().values().stream()
            .allMatch(peer -> peer.identity().founding().isEmpty())) {
      throw refusal(
          ("Node %s has no store in %s, and no peer has one, but createIfMissing is false or this"
                  + " broker has had a store. Check that the disks are mounted, or"
                  + " restore the store. To found an empty cluster deliberately, create the empty file"
                  + " %s for a broker, or set createIfMissing=true for one start.")
              .formatted(
                  node.self().id(),
                  directory.store(),
                  directory.root().resolve(BrokerLayout.CREATE_FILE)));
    }
    return cluster;
  }

  /** Returns whether the directory has a single store. */
  private boolean checkUnclaimed() throws IOException {
    directory.requireNoInstallFiles();
    boolean claimed = Files.exists(directory.raft());
    boolean hasStore = directory.hasStore();
    if (hasStore && !claimed) {
      try (Engine store = LevelDbEngine.openReadOnly(directory.store(), engineOptions()).engine()) {
        claimed = ReplicaStore.of(store).isPresent();
      }
    }
    if (claimed) {
      throw directory.damaged("it has a node's data but no " + ReplicaDirectory.IDENTITY, null);
    }
    return hasStore;
  }

  private void requireOwnAddress() {
    node.ask(List.of(node.self()))
        .reports()
        .forEach((peer, report) -> {
          throw refusal(
              ("Duplicate node id: this node is set up as %s, but node %s is already running at"
                      + " that address. Give each node its own id from the peer list.")
                  .formatted(peer, report.identity().node().id()));
        });
    RaftServers.requireBindable(node.options());
    LoopbackCheck.problem(node.options(), InetAddress::getByName).ifPresent(log::warn);
  }

  /** The answers of the listed peers at the start. */
  Survey firstSurvey() {
    return firstSurvey;
  }

  /** Rewrites a damaged or missing {@code replica.properties} from its copy. */
  void restoreIdentity() throws IOException {
    if (!directory.hasIdentity(identity)) {
      log.warn(
          "Node {} restores {} from its copy. Check the disk.",
          node.self().id(),
          ReplicaDirectory.IDENTITY);
      directory.writeIdentity(identity);
    }
  }

  /** Asks the listed peers. */
  Admission ask() {
    List<Peer> peers = node.options().cluster().peers();
    return new Admission(identity, peers, node.askOthers(peers));
  }

  /** Does what is possible now. The node is ready for Ratis when its identity is formatted. */
  void advance() throws IOException {
    Admission admission = ask();
    admission.requireFit();
    if (identity.founding().isEmpty()) {
      Optional<InitialMembership> cluster = findCluster(admission);
      if (cluster.isEmpty()) {
        waitFor(admission);
        return;
      }
      record(identity.in(cluster.get()));
      admission = new Admission(identity, admission.listed(), admission.others());
    }
    if (setUp(admission)) {
      record(identity.asFormatted());
      waitingFor = "";
      log.info(
          "Node {} is set up for cluster {}.",
          node.self().id(),
          identity.clusterId().orElseThrow());
    }
  }

  private boolean setUp(Admission admission) throws IOException {
    UUID cluster = identity.clusterId().orElseThrow();
    Optional<InitialMembership.Founder> founder = identity.asFounder();
    if (founder.isPresent()
        && (founder.get().seed() || !identity.founding().orElseThrow().isSeeded())) {
      formatOwnStore(cluster, founder.get().seed());
      directory.createRaft();
      directory
          .raftFiles(cluster)
          .format(
              Vote.of(0, ""), NodeState.of(identity.asFormatted(), MemberList.NONE, EntryId.NONE));
      return true;
    }
    // The log does not contain what the cluster was seeded with, so every other node needs a copy.
    Optional<Replacement> copy = fetch(cluster, admission, founder.isPresent());
    if (copy.isEmpty()) {
      return false;
    }
    copy.get().commitFirst(directory, identity.asFormatted());
    directory.finishInstall(cluster);
    return true;
  }

  private Optional<Replacement> fetch(UUID cluster, Admission admission, boolean founder)
      throws IOException {
    Optional<ReplicaStatus> leader =
        admission
            .others()
            .leader()
            .filter(report -> report.identity().clusterId().equals(identity.clusterId()))
            .map(NodeReport::status);
    if (!founder && leader.isEmpty() && !node.options().rejoinEmpty()) {
      waitFor(admission);
      return Optional.empty();
    }
    Optional<Replacement> copy;
    if (founder) {
      copy = recovery.fetchStore(cluster, List.of(), -1);
    } else if (leader.isEmpty() || leader.get().members().contains(node.self())) {
      copy =
          recovery.fetchEverything(cluster, List.of()); // an earlier disk has voted under this id
    } else {
      // An older copy could still list this id as a member.
      copy = recovery.fetchStore(cluster, List.of(), leader.get().commitIndex());
    }
    waitingFor = recovery.waitingFor();
    return copy;
  }

  private void formatOwnStore(UUID cluster, boolean seed) throws IOException {
    if (seed && !directory.hasStore()) {
      throw refusal(
          ("Node %s was to seed its cluster, but the store in %s is gone. Put it back, or start all"
                  + " nodes on new directories.")
              .formatted(node.self().id(), directory.store()));
    }
    try (Engine engine = LevelDbEngine.open(directory.store(), engineOptions()).engine()) {
      ReplicaStore.format(engine, cluster);
    }
  }

  private EngineOptions engineOptions() {
    return node.storeOptions().engineOptions();
  }

  private void record(Identity next) throws IOException {
    directory.writeIdentity(next);
    identity = next;
  }

  private void waitFor(Admission admission) {
    String what = admission.waitingFor();
    if (!what.equals(waitingFor)) {
      waitingFor = what;
      if (admission.hasTlsProblem()) {
        log.warn("Node {}: {}", node.self().id(), what);
      } else {
        log.info("Node {}: {}", node.self().id(), what);
      }
    }
  }

  Identity identity() {
    return identity;
  }

  boolean hasSingleStore() {
    return hasSingleStore && identity.founding().isEmpty();
  }

  /** Present while a node that may have been a member waits for its copy. */
  Optional<String> damage() {
    Identity own = identity;
    return node.options().rejoinEmpty()
            && own.founding().isPresent()
            && !own.formatted()
            && own.asFounder().isEmpty()
        ? Optional.of("its directory is empty")
        : Optional.empty();
  }

  String waitingFor() {
    return waitingFor;
  }

  /**
   * Finds a node that listens where its peers cannot reach it. Debian and Ubuntu map a machine's
   * own name to 127.0.1.1. This is no reason to refuse the node: a local proxy may forward to it.
   */
  static final class LoopbackCheck {

    private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);

    interface Resolver {
      InetAddress resolve(String host) throws UnknownHostException;
    }

    private LoopbackCheck() {}

    /** Returns the warning if the node listens on loopback, and a peer is elsewhere. */
    static Optional<String> problem(ReplicaOptions options, Resolver resolver) {
      Optional<InetAddress> own = loopback(options.bindAddress(), resolver);
      if (own.isEmpty()) {
        return Optional.empty();
      }
      List<Peer> remote =
          options.cluster().peers().stream()
              .filter(peer -> !peer.equals(options.self()))
              .filter(peer -> loopback(peer.host(), resolver).isEmpty())
              .toList();
      if (remote.isEmpty()) {
        return Optional.empty();
      }
      return Optional.of(
          ("Node %s listens on %s, which is the loopback address %s on this machine, so its peers %s"
                  + " cannot reach it. Give the name this machine's network address in /etc/hosts, or"
                  + " set the bind address (replicationBindAddress) to 0.0.0.0. Then restart the node.")
              .formatted(
                  options.self().id(), options.bindAddress(), own.get().getHostAddress(), remote));
    }

    private static Optional<InetAddress> loopback(String host, Resolver resolver) {
      try {
        return Optional.of(resolver.resolve(host)).filter(InetAddress::isLoopbackAddress);
      } catch (UnknownHostException e) {
        log.debug("{} does not resolve, so it counts as another machine.", host, e);
        return Optional.empty();
      }
    }
  }
}
