# Alert rules for Levee's /metrics. levee/docs/monitor.md explains the metrics.
# Give each cluster, or each broker with its standby, a scrape job of its own.
groups:
  - name: levee
    rules:
      # Covers brokers that have answered within a day. Add up{job="..."} == 0 with your own job names.
      - alert: LeveeUnreachable
        expr: up == 0 and on (job, instance) last_over_time(levee_live[1d])
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The broker does not answer scrapes.
          description: Check that its process runs.
      - alert: LeveeNoActiveBroker
        expr: max by (job) (levee_active) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No broker of this job serves clients.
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
      - alert: LeveeDiskFull
        expr: levee_local_disk_free_bytes < 1.05 * levee_local_disk_limit_bytes or on (job, instance) levee_stalled{cause="disk_reserve"} == 1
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
      - alert: LeveeScrubOverdue
        expr: >-
          time() - (levee_scrub_last_end >= 0 or levee_replica_scrub_last_end >= 0) > 14 * 86400
          and on (job, instance) levee_live offset 14d
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: No scrub has been completed for two weeks.
          description: Raise scrubRate, or look for scrub errors in the log.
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
        expr: levee_backlog_messages > on (job, instance) sum by (job, instance) (levee_destination_messages)
        for: 1h
        labels: {severity: info}
        annotations:
          summary: Some destinations with messages have no series, so LeveeOldMessages does not cover them.
          description: Raise monitorMaxDestinations.
      - alert: LeveeNoLeader
        expr: levee_replica_leader_known == 0 unless on (job, instance) levee_replica_role{role=~"installing|joining"} == 1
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
