# Alert rules for Levee's /metrics. levee/docs/reference/metrics.md explains the metrics.
# Scrape all nodes of a cluster, or a broker and its standby, in one job. Several clusters can share a job.
# The labels namespace and cluster are optional; they tell Kubernetes namespaces and clusters apart.
groups:
  - name: levee
    rules:
      # One series per node, with its cluster_id.
      - record: levee:node:members
        expr: >-
          levee_replica_members * ignoring (broker_name, cluster_id) group_left (cluster_id) levee_broker_info
          or ignoring (cluster_id) levee_replica_members > 0
      # Counts by name, because a replaced pod has a new address. A cluster counts once, so that it can shrink.
      - record: levee:brokers:count
        expr: >-
          count by (job, namespace, cluster, broker_name) (
            levee_broker_info{cluster_id=""}
            or group by (job, namespace, cluster, broker_name, cluster_id) (levee_broker_info{cluster_id!=""}))
      # A broker that ran beside its replacement for a few minutes does not count.
      - record: levee:brokers:expected
        expr: max_over_time(min_over_time(levee:brokers:count[15m])[1d:5m])
      # Follows a store to the broker that takes it over.
      - record: levee:archive:gaps
        expr: >-
          max by (job, namespace, cluster, broker_name, cluster_id) (
            (levee_archive_gaps >= 0) * ignoring (broker_name, cluster_id) group_left (broker_name, cluster_id) levee_broker_info)
      # Covers brokers that have answered within a day. Add up{job="..."} == 0 with your own job names.
      - alert: LeveeUnreachable
        expr: up == 0 and on (job, instance) last_over_time(levee_live[1d])
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The broker does not answer scrapes.
          description: Check that its process runs.
      # Ends after a day. Silence it when you retire or rename a broker.
      - alert: LeveeBrokerGone
        expr: levee:brokers:expected unless levee:brokers:count >= levee:brokers:expected
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: A broker, a standby or a whole cluster of this name no longer reports.
          description: Check that its processes or pods run, and that Prometheus has their targets.
      - alert: LeveeMemberMissing
        expr: >-
          count by (job, namespace, cluster, cluster_id) (levee:node:members > 0 and ignoring (cluster_id) levee_live == 1)
          < max by (job, namespace, cluster, cluster_id) (levee:node:members)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Not all members of the cluster report, so it survives fewer failures, or none.
          description: levee cluster status names the missing node. Start or replace it.
      # A cluster without an active node, a single broker that is neither active nor a standby, or a job without an active broker.
      - alert: LeveeNoActiveBroker
        expr: >-
          max by (job, namespace, cluster, cluster_id) (levee_active * ignoring (cluster_id) group_right () (levee:node:members + 1)) == 0
          or (levee_active == 0 and levee_standby == 0 unless levee_replica_members)
          or on (job, namespace, cluster) max by (job, namespace, cluster) (levee_active) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No broker serves the clients of this store.
          description: Read /active and the log on each broker.
      - alert: LeveeFailed
        expr: levee_live == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The store or the node has failed.
          description: Fix the cause that /live names, then restart the broker.
      - alert: LeveeFailedAndRestarted
        expr: increase(levee_failures_total[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: The store has failed in the last 15 minutes.
          description: Read the log. After CORRUPT, the broker restarts until you stop it and repair the store.
      - alert: LeveeNotReady
        expr: levee_ready == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The broker can neither serve clients nor take over.
          description: /ready says what it waits for.
      - alert: LeveeProducersBlocked
        expr: levee_producers_blocked{reason!="store_quota"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The broker blocks or refuses producers: {{ $labels.reason }}."
          description: Consume the backlog. For disk_reserve, add disk space; otherwise you can raise that limit.
      - alert: LeveeQuotaNearlyReached
        expr: levee_quota_used_bytes > 0.8 * levee_quota_limit_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "More than 80 % of the store quota {{ $labels.quota }} is used."
          description: Check the consumers. The JMX attribute StoreQuotas, or the largest backlogs, show the destinations.
      - alert: LeveeDiskFull
        expr: levee_local_disk_free_bytes < 1.05 * levee_local_disk_limit_bytes or ignoring (cause) levee_stalled{cause="disk_reserve"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: A disk is down to its reserve. An active broker blocks producers.
          description: Free disk space, or consume the backlog.
      - alert: LeveeDiskLow
        expr: levee_local_disk_free_bytes < 2 * levee_local_disk_limit_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Free disk space is below twice the level at which producers are blocked.
          description: The largest backlogs, or the JMX attribute DiskHolders, show what uses it.
      - alert: LeveeDiskStalled
        expr: levee_disk_stall_seconds > 3
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The store makes no progress.
          description: Check the disk. On a leader, check the network and the followers too.
      - alert: LeveeWriteQueueFull
        expr: levee_stalled{cause="queue_full"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The disk cannot keep up with the producers.
          description: Use a faster disk, or send less.
      - alert: LeveeDestinationPaused
        expr: levee_paused_destinations > 0
        labels: {severity: critical}
        annotations:
          summary: A damaged message has paused a destination.
          description: The log names it. Check the disk, and run the levee skip command from there.
      - alert: LeveeLiveDataDamaged
        expr: levee_scrub_damaged_files{data="live"} > 0 or levee_replica_scrub_damaged_files{data="live"} > 0
        labels: {severity: critical}
        annotations:
          summary: The scrubber has found damage in data that the store needs.
          description: Check the disk, and follow the advice in the log.
      - alert: LeveeDeadDataDamaged
        expr: levee_scrub_damaged_files{data="dead"} > 0 or levee_replica_scrub_damaged_files{data="dead"} > 0
        labels: {severity: warning}
        annotations:
          summary: The disk has changed data. Nothing is lost.
          description: Check the disk.
      # A store without any pass counts once its broker has been scraped for that long.
      - alert: LeveeScrubOverdue
        expr: >-
          time() - (levee_scrub_last_end > 0 or levee_replica_scrub_last_end > 0) > 14 * 86400
          or (levee_scrub_last_end == 0 or levee_replica_scrub_last_end == 0) and levee_live offset 14d
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: No scrub has been completed for two weeks.
          description: Raise scrubRate, or look for scrub errors in the log.
      - alert: LeveeArchiveBehind
        expr: levee_archive_lag_seconds > 60
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Commits have waited over a minute for the archive.
          description: Check the archive's disk. Beyond archiveBacklog, the archive gets a gap.
      - alert: LeveeArchiveFailing
        expr: levee_archive_failing == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The broker cannot write to its archive.
          description: Fix the cause that the log or the JMX attribute ArchiveError names. No restart is needed.
      # Lasts an hour. The second line finds a gap that came with a takeover or a start.
      - alert: LeveeArchiveGap
        expr: >-
          levee_archive_gaps > min_over_time(levee_archive_gaps[1h])
          or on (job, namespace, cluster) levee:archive:gaps > max_over_time(levee:archive:gaps[1d] offset 1h)
        labels: {severity: warning}
        annotations:
          summary: The archive has lost commits.
          description: The log says why, and levee backup --verify lists the times that can be restored.
      - alert: LeveeArchiveDamaged
        expr: levee_scrub_damaged_files{data="archive"} > 0 or levee_replica_scrub_damaged_files{data="archive"} > 0
        labels: {severity: warning}
        annotations:
          summary: The scrubber has found damage in the archive. A new base backup follows.
          description: Check the archive's disk. levee backup --verify lists the times that can be restored.
      # Raise the wait if a base backup of your store takes longer.
      - alert: LeveeArchiveNotRestorable
        expr: levee_archive_restorable == 0
        for: 30m
        labels: {severity: critical}
        annotations:
          summary: New commits cannot be restored, because the archive is missing or lacks a complete base backup.
          description: Check the archive's disk and its speed, or raise archiveBacklog.
      - alert: LeveeBranchesInDoubt
        expr: levee_branches_in_doubt > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: XA branches have been in doubt at every scrape for 15 minutes.
          description: List them with levee xa list, and check their transaction manager.
      - alert: LeveeOldMessages
        expr: levee_destination_oldest_message_age_seconds{destination!~".*DLQ.*"} > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A message has waited for over an hour.
          description: Check the consumers of the destination.
      - alert: LeveeBacklogsOmitted
        expr: levee_backlog_messages > sum without (destination, kind) (levee_destination_messages)
        for: 1h
        labels: {severity: info}
        annotations:
          summary: Some destinations with messages have no series, so LeveeOldMessages does not cover them.
          description: Raise monitorMaxDestinations.
      - alert: LeveeNoLeader
        expr: levee_replica_leader_known == 0 unless ignoring (role) levee_replica_role{role=~"installing|joining"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The node knows no leader.
          description: Start the missing nodes, or fix the network.
      - alert: LeveeFollowerLagging
        expr: levee_replica_lag > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A follower is down or slow.
          description: levee cluster status names it.
      - alert: LeveeFrequentElections
        expr: changes(levee_replica_term[15m]) > 5
        labels: {severity: warning}
        annotations:
          summary: The cluster has had more than five elections in 15 minutes.
          description: Check the GC logs and the network, or raise electionTimeoutMillis.
      - alert: LeveeNodeDamaged
        expr: levee_replica_damaged == 1
        labels: {severity: warning}
        annotations:
          summary: The node has found damage, and recovers from its peers.
          description: Check the disk. /ready says what the node waits for.
      - alert: LeveeCertificateExpiring
        expr: levee_replica_certificate_expiry_seconds < 30 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The node's certificate expires within 30 days.
          description: Renew it.
