package io.levee.ratis.node;

import io.levee.store.cluster.ReplicaOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Where Levee departs from Ratis's defaults. The log stays synced before every reply. */
final class RatisSettings {

  private static final long MIB = 1 << 20;

  private RatisSettings() {}

  static RaftProperties of(ReplicaOptions options, Path storage, boolean campaignLate) {
    RaftProperties properties = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(properties, List.of(storage.toFile()));
    GrpcConfigKeys.Server.setHost(properties, options.bindAddress());
    GrpcConfigKeys.Server.setPort(properties, options.self().port());
    setTimeouts(properties, options.electionTimeout());
    if (campaignLate) {
      Rpc.setFirstElectionTimeoutMin(properties, time(options.electionTimeout().multipliedBy(5)));
      Rpc.setFirstElectionTimeoutMax(properties, time(options.electionTimeout().multipliedBy(6)));
    }
    setLog(properties, options.logRetentionBytes());
    // The committer batches already, so a pause between two appends only adds latency.
    Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
    // Nothing retries a request, so replies need not be kept.
    RaftServerConfigKeys.RetryCache.setExpiryTime(properties, time(Duration.ofSeconds(5)));
    return properties;
  }

  private static void setTimeouts(RaftProperties properties, Duration election) {
    // A follower notices silence only after a whole random timeout, so a wide range is slow.
    Duration longest = election.plus(election.dividedBy(2));
    Rpc.setTimeoutMin(properties, time(election));
    Rpc.setTimeoutMax(properties, time(longest));
    // A pre-vote cannot disturb a running leader, so a node that has just started need not wait.
    Rpc.setFirstElectionTimeoutMin(properties, time(Duration.ofMillis(100)));
    Rpc.setFirstElectionTimeoutMax(properties, time(Duration.ofMillis(600)));
    Rpc.setRequestTimeout(properties, time(longest.plusSeconds(1)));
    // By default a leader that lost its majority does not run again for 10 s,
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, time(longest));
    // a JVM pause of a minute closes the node, and a follower is retried only every 5 s.
    RaftServerConfigKeys.setCloseThreshold(properties, time(Duration.ofDays(365)));
    // After a pause of half a timeout, Ratis sends only heartbeats. A follower whose snapshot is
    // ahead rejects those, and the leader would go back through its log, one entry per pause.
    long retryMillis = Math.min(500, election.toMillis() / 5);
    Log.Appender.setRetryPolicy(
        properties, "10ms,5, " + retryMillis + "ms," + (Integer.MAX_VALUE - 5));
    // A new member may have to catch up for a while before it counts.
    RaftServerConfigKeys.setStagingTimeout(properties, time(longest.plusSeconds(30)));
    // Growing from one node to two adds half of the new membership.
    RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(properties, true);
  }

  private static void setLog(RaftProperties properties, long retentionBytes) {
    // Commit indexes in the log would cost a second fsync per commit.
    Log.setLogMetadataEnabled(properties, false);
    long segmentBytes = Math.min(8 * MIB, retentionBytes / 4);
    Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(segmentBytes));
    Log.setPreallocatedSize(properties, SizeInBytes.valueOf(Math.min(4 * MIB, segmentBytes)));
    Log.setSegmentCacheNumMax(properties, 2);
    Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf(32 * MIB));
    Log.setQueueByteLimit(properties, SizeInBytes.valueOf(16 * MIB));
    // A power cut can tear the last entry. StartCheck has ruled out all other damage.
    Log.setCorruptionPolicy(properties, Log.CorruptionPolicy.WARN_AND_RETURN);
    // LogPurger decides when to purge, and a follower fetches its snapshot itself.
    Log.setPurgeGap(properties, 1);
    Log.Appender.setInstallSnapshotEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
  }

  private static TimeDuration time(Duration duration) {
    return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
  }
}
