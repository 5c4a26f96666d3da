package io.levee.ratis.control;

import io.levee.ratis.directory.Identity;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * What a node tells about itself. A later release may append fields.
 *
 * @param identity its id, address and cluster. A node that waits to be added has copied the store
 *     once this is formatted.
 * @param listedPeers the peer list in its settings
 * @param hasSingleStore whether it has no cluster yet, and a store to seed one with
 * @param wantsToLead whether a caller is using its store or waiting to
 * @param usableDiskBytes the free space on its disk
 */
public record NodeReport(
    Identity identity,
    List<Peer> listedPeers,
    boolean hasSingleStore,
    boolean wantsToLead,
    long usableDiskBytes,
    ReplicaStatus status) {

  void write(DataOutput out) throws IOException {
    out.writeUTF(identity.toText());
    Wire.writePeers(out, listedPeers);
    out.writeBoolean(hasSingleStore);
    out.writeBoolean(wantsToLead);
    out.writeLong(usableDiskBytes);
    out.writeUTF(status.role().name());
    out.writeLong(status.term());
    out.writeUTF(status.leaderId().orElse(""));
    out.writeLong(status.commitIndex());
    out.writeLong(status.appliedIndex());
    Wire.writePeers(out, status.members());
    out.writeInt(status.followerLag().size());
    for (Map.Entry<String, Long> lag : status.followerLag().entrySet()) {
      out.writeUTF(lag.getKey());
      out.writeLong(lag.getValue());
    }
    out.writeLong(status.logBytes());
    out.writeUTF(status.detail());
  }

  static NodeReport read(DataInput in) throws IOException {
    Identity identity = Identity.parse(in.readUTF());
    return new NodeReport(
        identity,
        Wire.readPeers(in),
        in.readBoolean(),
        in.readBoolean(),
        in.readLong(),
        new ReplicaStatus(
            identity.node().id(),
            identity.clusterId().map(UUID::toString),
            ReplicaRole.valueOf(in.readUTF()),
            in.readLong(),
            Optional.of(in.readUTF()).filter(id -> !id.isEmpty()),
            in.readLong(),
            in.readLong(),
            Wire.readPeers(in),
            readLag(in),
            in.readLong(),
            in.readUTF()));
  }

  private static Map<String, Long> readLag(DataInput in) throws IOException {
    Map<String, Long> lag = new HashMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      lag.put(in.readUTF(), in.readLong());
    }
    return lag;
  }
}
