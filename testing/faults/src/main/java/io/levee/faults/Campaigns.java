package io.levee.faults;

import io.levee.faults.check.Delivery;
import io.levee.faults.check.Progress;
import io.levee.faults.cluster.BrokerCheck;
import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.Brokers.Shape;
import io.levee.faults.cluster.edit.EditFault;
import io.levee.faults.cluster.edit.Edits;
import io.levee.faults.cluster.edit.LetterFault;
import io.levee.faults.cluster.edit.Letters;
import io.levee.faults.cluster.fault.BrokerFault;
import io.levee.faults.cluster.fault.FsyncCount;
import io.levee.faults.cluster.load.CompetingConsumers;
import io.levee.faults.cluster.load.Queues;
import io.levee.faults.cluster.network.Bridge;
import io.levee.faults.cluster.network.Bridge.BridgeFault;
import io.levee.faults.cluster.network.Forwarding;
import io.levee.faults.cluster.snapshot.Backlog;
import io.levee.faults.cluster.snapshot.CopyFault;
import io.levee.faults.cluster.swarm.AgedCluster;
import io.levee.faults.cluster.swarm.DiskFault;
import io.levee.faults.cluster.swarm.SharedArchive;
import io.levee.faults.embedded.AimedCut;
import io.levee.faults.embedded.ArchivedStore;
import io.levee.faults.embedded.CutCopy;
import io.levee.faults.embedded.Embedded;
import io.levee.faults.embedded.Incident;
import io.levee.faults.embedded.Migration;
import io.levee.faults.embedded.StoreFault;
import io.levee.faults.harness.Campaign;
import io.levee.faults.harness.Campaign.TopologyFactory;
import io.levee.faults.harness.Need;
import io.levee.faults.harness.Options;
import io.levee.faults.harness.Topology;
import io.levee.faults.jobs.JobHost;
import io.levee.faults.jobs.JobHost.JobFault;
import io.levee.faults.jobs.Jobs;
import io.levee.faults.jobs.Mix;
import io.levee.faults.repair.Repair;
import io.levee.faults.repair.RepairSample;
import io.levee.faults.shared.HostFault;
import io.levee.faults.shared.Lab;
import io.levee.faults.shared.SendRates;
import io.levee.faults.shared.SharedPair;
import io.levee.faults.space.AgedStore;
import io.levee.faults.xa.XaCampaigns;
import java.util.ArrayList;
import java.util.List;

/** The table of campaigns. Each row names a topology, its workloads, faults and checks. */
public final class Campaigns {
  private final List<Campaign<?>> rows = new ArrayList<>();

  private Campaigns() {
    store();
    jobs();
    rows.addAll(XaCampaigns.all());
    brokers();
    traffic();
    sharedStorage();
  }

  /** Returns the rows in the order of the listing. */
  public static List<Campaign<?>> all() {
    return List.copyOf(new Campaigns().rows);
  }

  private <T extends Topology> Campaign<T> row(
      String name, int rounds, String summary, TopologyFactory<T> topology) {
    return add(new Campaign<>(name, rounds, summary, topology));
  }

  private <T extends Topology> Campaign<T> add(Campaign<T> row) {
    rows.add(row);
    return row;
  }

  /** One store in a child JVM, embedded or below a broker. */
  private void store() {
    add(Embedded.series("kill", 1_000, "SIGKILL during commits, recovery, migration and delivery"))
        .faults(StoreFault.KILL, StoreFault.KILL_IN_OPEN, StoreFault.KILL_IN_MIGRATION)
        .faults(StoreFault.KILL_IN_DELIVERY)
        .plan(StoreFault::drawKills)
        .options(Migration.BASELINE)
        .series(12, 5, 1);
    add(Embedded.series("power-cut", 200, "shutdown of ext4 and XFS on a loop device"))
        .faults(StoreFault.POWER_CUT, StoreFault.POWER_CUT_SLOW_DISK, StoreFault.POWER_CUT_IN_OPEN)
        .faults(AimedCut.all())
        .plan(AimedCut::plan)
        .series(10, 2, 1);
    // A store with a stuck index is idle for 20 s before it fails.
    add(Embedded.series("io-error", 200, "errors of system calls, and writeback errors"))
        .faults(StoreFault.IO_ERROR, StoreFault.WRITEBACK_ERROR)
        .plan(StoreFault::drawOne)
        .series(4, 6, 3);
    add(Embedded.series("disk-full", 60, "another process fills a tmpfs or ext4"))
        .faults(StoreFault.DISK_FULL)
        .series(5, 2, 1);
    add(Embedded.series("damage", 10_000, "damage to one file in a copy of a store"))
        .faults(StoreFault.DAMAGED_COPY)
        .series(400, 2, 1);
    add(Embedded.series("backup", 50, "restores backups that were taken under load"))
        .faults(StoreFault.BACKUP_UNDER_LOAD)
        .series(10, 1, 1);
    // These rounds often wait for the store's timers.
    add(Embedded.aged("swarm", 3_000, "two or three faults on an aged store", Embedded::combined))
        .faults(StoreFault.combinable())
        .plan(StoreFault::drawSeveral)
        .series(1, 1, 6);
    add(Embedded.aged("archive-swarm", 300, "the same with an archive", ArchivedStore::new))
        .faults(Incident.parts())
        .plan(Incident::draw)
        .series(1, 1, 2);
    add(Embedded.aged("archive-copy", 20, "SIGKILL of rclone on an archive", ArchivedStore::new))
        .faults(new CutCopy())
        .needs(Need.RCLONE)
        .series(1, 1, 2);
  }

  /** Work queues, repairs and disk space of an embedded store. */
  private void jobs() {
    row("worker-kill", 50, "SIGKILL of queue workers; effects happen once", JobHost::new)
        .workload((run, host) -> new Jobs(run, host, Mix.BUSY))
        .faults(JobFault.KILL)
        .checks(Delivery.CHECK)
        .series(50, 1, 1);
    row("job-kill", 50, "the same with delayed and process-killing jobs", JobHost::new)
        .workload((run, host) -> new Jobs(run, host, Mix.MIXED))
        .faults(JobFault.KILL)
        .checks(Delivery.CHECK)
        .series(50, 1, 1);
    row("job-power-cut", 60, "both kinds of jobs on ext4 and XFS", JobHost::new)
        .workload((run, host) -> new Jobs(run, host, run.number() % 4 < 2 ? Mix.BUSY : Mix.MIXED))
        .faults(JobFault.POWER_CUT)
        .checks(Delivery.CHECK)
        .series(15, 4, 1);
    row("repair", 400, "damage to a large store, then levee repair", RepairSample::create)
        .options(RepairSample.MESSAGES)
        .faults(Repair.values())
        // Flips and zeroes are twice as frequent as deletions.
        .plan((round, all, random) -> List.of(all.get(random.nextInt(5) % all.size())))
        .series(50, RepairSample.VARIANTS, 1);
    row("space", 36, "no fault: disk use a minute after a drain; needs 3 GB", AgedStore::new)
        .checks((run, store) -> store.requireFreedSpace(run))
        .series(1, 1, 3);
  }

  /** Faults of brokers, their disks and their network. */
  private void brokers() {
    cluster("leader-kill", 100, "SIGKILL of the active one of three replicated brokers")
        .faults(BrokerFault.KILL);
    cluster("leader-pause", 30, "SIGSTOP of the leader").faults(BrokerFault.PAUSE);
    cluster("partition", 30, "the leader is cut off from both followers")
        .faults(BrokerFault.PARTITION);
    cluster("one-way-partition", 30, "packets to or from the leader are dropped")
        .faults(BrokerFault.PACKETS_FROM_LEADER, BrokerFault.PACKETS_TO_LEADER)
        .faults(BrokerFault.CONNECTIONS_FROM_LEADER);
    cluster("all-kill", 20, "SIGKILL of all nodes").faults(BrokerFault.ALL_KILL);
    cluster("cluster-power-cut", 20, "shutdown of all nodes' file systems")
        .faults(BrokerFault.POWER_CUT);
    cluster("failover", 60, "each of these faults, clean restarts and resets of connections")
        .faults(BrokerFault.values());
    delivery("large-messages", 20, "leader kills under messages of 10 to 100 MB", Shape.CLUSTER)
        .workload(Queues::largeMessages)
        .faults(BrokerFault.KILL);
    delivery("large-transactions", 20, "the same under commits of many messages", Shape.CLUSTER)
        .workload(Queues::largeTransactions)
        .faults(BrokerFault.KILL);
    row("fsync-count", 1, "no fault: counts each node's syncs per commit", Brokers::replicated)
        .workload(FsyncCount::new)
        .options(FsyncCount.COMMITS)
        .needs(Need.STRACE);
    cluster("snapshot", 3, "interrupted installs of a snapshot; needs 10 GB of disk")
        .workload(Backlog::new)
        .options(Backlog.WAITING)
        .faults(CopyFault.FOLLOWER_KILLED, CopyFault.LEADER_KILLED, CopyFault.FOLLOWER_PAUSED);
    cluster("heal", 1, "times the heal of a damaged follower; needs 10 GB of disk")
        .workload(Backlog::new)
        .options(Backlog.WAITING, CopyFault.BASELINE)
        .faults(CopyFault.DAMAGED);
    clusterSwarm("cluster-swarm", "a disk fault on one node, combined with other faults");
    clusterSwarm("cluster-archive-swarm", "the same with an archive, and faults on its disk")
        .workload(SharedArchive::new)
        .plan(SharedArchive::plan)
        .needs(Need.STRACE);
    delivery("standby-archive", 40, "takeovers during faults of a shared archive", Shape.STANDBY)
        .workload(Queues::usual)
        .workload(SharedArchive::new)
        .faults(BrokerFault.KILL, BrokerFault.RESTART, BrokerFault.POWER_CUT)
        .plan(SharedArchive::plan)
        .needs(Need.DISKS, Need.STRACE);
  }

  private Campaign<Brokers> delivery(String name, int rounds, String summary, Shape shape) {
    TopologyFactory<Brokers> brokers =
        shape == Shape.CLUSTER ? Brokers::replicated : run -> Brokers.quick(run, shape);
    return row(name, rounds, summary, brokers)
        .checks(Progress.EVENTUALLY, Delivery.CHECK)
        .checks(BrokerCheck.values());
  }

  private Campaign<Brokers> cluster(String name, int rounds, String summary) {
    return delivery(name, rounds, summary, Shape.CLUSTER).workload(Queues::usual);
  }

  private Campaign<AgedCluster> clusterSwarm(String name, String summary) {
    return row(name, 300, summary, AgedCluster::new)
        .workload(Queues::usual)
        .faults(DiskFault.deck())
        .shuffled()
        .checks(AgedCluster.CHECK, Delivery.CHECK)
        .checks(BrokerCheck.values());
  }

  /** Edits, bridges and restarts under JMS clients. */
  private void traffic() {
    edit("online-edit", "SIGKILL of the leader or the command during an edit", Shape.CLUSTER);
    edit("online-edit-single", "the same on one broker without replication", Shape.SINGLE);
    row("dead-letters", 60, "SIGKILL during dead letters, parking and retries", Letters::brokers)
        .workload(Letters::new)
        .options(Letters.TOPOLOGY)
        .faults(LetterFault.values())
        .checks(Progress.EVENTUALLY, Delivery.CHECK)
        .checks(BrokerCheck.values())
        .needs(Need.LEVEE_COMMAND)
        .series(50, 1, 1);
    network("network", "SIGKILL of the leaders of two bridged groups in turn", false);
    network("network-audit", "the same with auditNetworkProducers", true);
    delivery("broker-restarts", 200, "clean restarts under competing consumers", Shape.SINGLE)
        .workload(CompetingConsumers::new)
        .options(CompetingConsumers.CLIENTS, CompetingConsumers.WITHOUT_CLIENT_AUDIT)
        .faults(BrokerFault.RESTART)
        .series(50, 1, 1);
  }

  private void edit(String name, String summary, Shape shape) {
    row(name, 30, summary, run -> new Brokers(run, shape, run.directory()))
        .workload(Edits::new)
        .faults(EditFault.values())
        .checks(Delivery.CHECK)
        .checks(BrokerCheck.values())
        .needs(Need.LEVEE_COMMAND);
  }

  private void network(String name, String summary, boolean audited) {
    row(name, 10, summary, run -> new Bridge(run, audited))
        .workload(Forwarding::new)
        .options(Bridge.SINGLE_NODES)
        .faults(BridgeFault.values())
        .checks(Progress.EVENTUALLY, Delivery.CHECK);
  }

  /** Takeovers on NFS and SMB. */
  private void sharedStorage() {
    inLab(row("shared-storage", 13, "takeovers on NFS or SMB", SharedPair::new), SharedPair::age)
        .faults(HostFault.values())
        .shuffled()
        .series(13, 1, 1)
        .options(SharedPair.OWNER)
        .checks((run, pair) -> pair.checkAndDrain());
    inLab(row("shared-rate", 5, "Levee's and KahaDB's sends there", SendRates::new), run -> {})
        .options(SendRates.SENDERS)
        .checks(SendRates.CHECK);
  }

  private static <T extends Topology> Campaign<T> inLab(
      Campaign<T> row, Campaign.Host preparation) {
    return row.hostedBy(new Lab(row.name(), LabMain.class, preparation))
        .needs(Need.LAB)
        .options(Lab.PROTOCOL, Lab.MOUNT_OPTIONS)
        .options(Options.INDEX.withFallback("leveldb"), Options.JOBS.withFallback(1));
  }
}
