package io.levee.ratis.control;

import io.levee.ratis.directory.Identity;
import io.levee.ratis.log.EntryId;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaHealth;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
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
 * @param lastEntry the end of its log; empty if it may have lost entries
 * @param destroyedThrough the highest index that the disk may have destroyed at the end of its log;
 *     -1 if it knows of no such damage, or its release does not tell
 */
public record NodeReport(
    Identity identity,
    List<Peer> listedPeers,
    boolean hasSingleStore,
    boolean wantsToLead,
    long usableDiskBytes,
    ReplicaStatus status,
    Optional<EntryId> lastEntry,
    long destroyedThrough) {

  /** Whether its store is open and Ratis runs. */
  public boolean isRunning() {
    return status.role() != ReplicaRole.INSTALLING
        && status.role() != ReplicaRole.FAILED
        && status.role() != ReplicaRole.STOPPED
        && !status.members().isEmpty();
  }

  public boolean isDamaged() {
    return status.health().flatMap(ReplicaHealth::damage).isPresent();
  }

  public boolean isStalled() {
    return status.health().filter(ReplicaHealth::isStalled).isPresent();
  }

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
    ReplicaHealth health = status.health().orElseThrow();
    out.writeUTF(health.version());
    out.writeInt(health.format());
    out.writeLong(health.oldestCommitAge().toMillis());
    out.writeLong(health.diskStall().toMillis());
    out.writeUTF(health.damage().orElse(""));
    writeInstant(out, health.certificateExpiry());
    writeInstant(out, health.lastScrub());
    out.writeBoolean(lastEntry.isPresent());
    if (lastEntry.isPresent()) {
      out.writeLong(lastEntry.get().term());
      out.writeLong(lastEntry.get().index());
    }
    out.writeLong(destroyedThrough);
  }

  private static void writeInstant(DataOutput out, Optional<Instant> instant) throws IOException {
    out.writeLong(instant.map(Instant::toEpochMilli).orElse(-1L));
  }

  private static Optional<Instant> readInstant(DataInput in) throws IOException {
    return Optional.of(in.readLong()).filter(millis -> millis >= 0).map(Instant::ofEpochMilli);
  }

  /** Empty for a node of replication format 1, which must be understood to be refused. */
  private static Optional<ReplicaHealth> readHealth(DataInputStream in) throws IOException {
    return in.available() == 0
        ? Optional.empty()
        : Optional.of(
            new ReplicaHealth(
                in.readUTF(),
                in.readInt(),
                Duration.ofMillis(in.readLong()),
                Duration.ofMillis(in.readLong()),
                Optional.of(in.readUTF()).filter(text -> !text.isEmpty()),
                readInstant(in),
                readInstant(in)));
  }

  static NodeReport read(DataInputStream in) throws IOException {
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
            in.readUTF(),
            Optional.empty(),
            readHealth(in)),
        in.available() > 0 && in.readBoolean()
            ? Optional.of(new EntryId(in.readLong(), in.readLong()))
            : Optional.empty(),
        in.available() > 0 ? in.readLong() : -1);
  }

  private static Map<String, Long> readLag(DataInput in) throws IOException {
    Map<String, Long> lag = new HashMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      lag.put(in.readUTF(), in.readLong());
    }
    return lag;
  }
}
