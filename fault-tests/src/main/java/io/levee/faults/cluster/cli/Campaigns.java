package io.levee.faults.cluster.cli;

import io.levee.faults.cluster.ClusterCampaign;
import io.levee.faults.cluster.fault.FaultCampaign;
import io.levee.faults.cluster.fault.FsyncCount;
import io.levee.faults.cluster.network.NetworkCampaign;
import io.levee.faults.cluster.snapshot.SnapshotCampaign;
import io.levee.faults.cluster.xa.XaCampaign;
import java.util.ArrayList;
import java.util.List;

/** All cluster campaigns. */
final class Campaigns {

  private Campaigns() {}

  static ClusterCampaign named(String name) {
    return all().stream()
        .filter(campaign -> campaign.name().equals(name))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("Unknown campaign " + name + ". Use " + names()));
  }

  static List<String> names() {
    return all().stream().map(ClusterCampaign::name).toList();
  }

  private static List<ClusterCampaign> all() {
    List<ClusterCampaign> all = new ArrayList<>(FaultCampaign.all());
    all.add(new FsyncCount());
    all.add(new XaCampaign());
    all.add(SnapshotCampaign.full());
    all.add(SnapshotCampaign.small());
    all.add(NetworkCampaign.withDefaults());
    all.add(NetworkCampaign.withAudit());
    return all;
  }
}
