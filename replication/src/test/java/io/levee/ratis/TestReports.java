package io.levee.ratis;

import io.levee.ratis.control.NodeReport;
import io.levee.store.cluster.ReplicaHealth;
import io.levee.store.cluster.ReplicaStatus;
import java.time.Duration;
import java.util.Optional;

/** The reports of nodes that run another release. */
public final class TestReports {

  private TestReports() {}

  /** Returns {@code report} as a healthy node of replication format {@code format} sends it. */
  public static NodeReport inFormat(int format, NodeReport report) {
    ReplicaStatus status = report.status();
    ReplicaHealth health =
        new ReplicaHealth(
            "",
            format,
            Duration.ZERO,
            Duration.ZERO,
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    return new NodeReport(
        report.identity(),
        report.listedPeers(),
        report.hasSingleStore(),
        report.wantsToLead(),
        report.usableDiskBytes(),
        new ReplicaStatus(
            status.nodeId(),
            status.clusterId(),
            status.role(),
            status.term(),
            status.leaderId(),
            status.commitIndex(),
            status.appliedIndex(),
            status.members(),
            status.followerLag(),
            status.logBytes(),
            status.detail(),
            Optional.empty(),
            Optional.of(health).filter(_ -> format > 1)),
        report.lastEntry(),
        report.destroyedThrough());
  }
}
