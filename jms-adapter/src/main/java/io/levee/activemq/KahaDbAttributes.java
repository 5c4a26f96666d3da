package io.levee.activemq;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.host.ActiveMqVersion;
import io.levee.activemq.host.BadProperty;
import io.levee.activemq.host.MixedVersions;
import io.levee.activemq.host.PropertyText;
import java.io.IOException;
import java.util.Locale;
import org.apache.activemq.broker.LockableServiceSupport;
import org.slf4j.LoggerFactory;

/**
 * The attributes of {@code <kahaDB>}, for configurations that keep them on Levee's bean. One that
 * has an equivalent is mapped to it. One that only tunes KahaDB is ignored, with a warning that
 * says what to use instead. One that protects data, and that Levee cannot honour, is refused.
 */
abstract class KahaDbAttributes extends LockableServiceSupport {

  private static final String INDEX =
      "Levee has no page file. Use blockCacheSize to size its read cache, and writeBufferSize to space its checkpoints.";
  private static final String SEGMENTS =
      "Use writeBufferSize: a log segment is half of it, and is preallocated.";
  private static final String CHECKPOINTS =
      "Use writeBufferSize: it is the amount of log between two checkpoints.";
  private static final String BATCHES =
      "Levee sizes its write batches itself. Use concurrentStoreAndDispatchQueues to turn background writes off.";
  private static final String SYNCS =
      "Levee syncs every synchronous send and every commit. For fewer syncs, use transactions, or useAsyncSend in the producers.";
  private static final String CLEANUP =
      "Levee reclaims disk space continuously. Use diskReserve to keep space free.";
  private static final String CHECKSUMS =
      "Levee always writes and verifies checksums. Use 'levee check' to verify a whole store.";
  private static final String DAMAGE =
      "Levee stops at damage. Use 'levee repair', or skipDamagedMessages to keep running.";
  private static final String ONE_DIRECTORY =
      "Use directory: Levee keeps the index together with the log.";
  private static final String TOPICS =
      "Levee stores a topic message before dispatch. Use concurrentStoreAndDispatchQueues for queues.";
  private static final String AUDIT =
      "Levee detects a duplicate of any stored message. Use maxFailoverProducersToTrack for the number of producers.";

  KahaDbAttributes() {
    MixedVersions.warnOnce();
    ActiveMqVersion.check(); // before the fields of the subclasses load JMS classes
  }

  /** Sets what happens to prepared XA branches at the start: keep, commit or rollback. */
  public abstract void setInDoubtAtStart(String outcome);

  abstract void trackAtLeast(int producers);

  /** Sets {@code inDoubtAtStart}: {@code NEVER} means {@code keep}. */
  public void setPurgeRecoveredXATransactionStrategy(String strategy) {
    setInDoubtAtStart(
        switch (strategy.strip().toUpperCase(Locale.ROOT)) {
          case "NEVER" -> "keep";
          case "COMMIT" -> "commit";
          case "ROLLBACK" -> "rollback";
          default ->
              throw BadProperty.of(
                  "purgeRecoveredXATransactionStrategy must be NEVER, COMMIT or ROLLBACK, not '"
                      + strategy
                      + "'");
        });
  }

  /** Raises the number of producers that duplicate detection remembers, 10,000 by default. */
  public void setMaxFailoverProducersToTrack(int producers) {
    trackAtLeast(producers);
  }

  /** Sets the {@code lockAcquireSleepInterval} of the current locker, in milliseconds. */
  public void setDatabaseLockedWaitDelay(int millis) throws IOException {
    getLocker().setLockAcquireSleepInterval(millis);
  }

  /** For DurationBeanInfo. */
  void databaseLockedWaitDelayFromXml(Object value) throws IOException {
    getLocker().setLockAcquireSleepInterval(PropertyText.millis("databaseLockedWaitDelay", value));
  }

  /** Always refuses: the factory may encrypt or relocate KahaDB's files. */
  public void setDataFileFactory(Object unused) {
    throw refusal(
        "dataFileFactory",
        "Use directory, on a file system that encrypts or replicates as needed.");
  }

  /** Always refuses: in-doubt branches would be recovered under other ids. */
  public void setTransactionIdTransformer(Object unused) {
    throw refusal(
        "transactionIdTransformer",
        "Levee stores transaction ids unchanged. Use one adapter for all destinations, without mKahaDB.");
  }

  // The rest take text, so that whatever KahaDB accepted leads to the warning.

  /** Ignores this KahaDB attribute with a warning: Levee has no page file. */
  public void setIndexCacheSize(String unused) {
    ignore("indexCacheSize", INDEX);
  }

  /** Ignores this KahaDB attribute with a warning: Levee has no page file. */
  public void setIndexWriteBatchSize(String unused) {
    ignore("indexWriteBatchSize", INDEX);
  }

  /** Ignores this KahaDB attribute with a warning: Levee has no page file. */
  public void setEnableIndexWriteAsync(String unused) {
    ignore("enableIndexWriteAsync", INDEX);
  }

  /** Ignores this KahaDB attribute with a warning: Levee has no page file. */
  public void setEnableIndexDiskSyncs(String unused) {
    ignore("enableIndexDiskSyncs", INDEX);
  }

  /** Ignores this KahaDB attribute with a warning: Levee has no page file. */
  public void setEnableIndexRecoveryFile(String unused) {
    ignore("enableIndexRecoveryFile", INDEX);
  }

  /** Ignores this KahaDB attribute with a warning: Levee has no page file. */
  public void setEnableIndexPageCaching(String unused) {
    ignore("enableIndexPageCaching", INDEX);
  }

  /** Ignores this KahaDB attribute with a warning: Levee has no page file. */
  public void setUseIndexLFRUEviction(String unused) {
    ignore("useIndexLFRUEviction", INDEX);
  }

  /** Ignores this KahaDB attribute with a warning: Levee has no page file. */
  public void setIndexLFUEvictionFactor(String unused) {
    ignore("indexLFUEvictionFactor", INDEX);
  }

  /** Ignores this KahaDB attribute with a warning: Levee reclaims disk space continuously. */
  public void setIndexCompactionStrategy(String unused) {
    ignore("indexCompactionStrategy", CLEANUP);
  }

  /** Ignores this KahaDB attribute with a warning: Levee reclaims disk space continuously. */
  public void setMinFreePageCompactionRatio(String unused) {
    ignore("minFreePageCompactionRatio", CLEANUP);
  }

  /** Ignores this KahaDB attribute with a warning: Levee reclaims disk space continuously. */
  public void setMaxFreePageCompactionRatio(String unused) {
    ignore("maxFreePageCompactionRatio", CLEANUP);
  }

  /**
   * Ignores this KahaDB attribute with a warning: {@code writeBufferSize} sizes the preallocated
   * log segments.
   */
  public void setJournalMaxFileLength(String unused) {
    ignore("journalMaxFileLength", SEGMENTS);
  }

  /**
   * Ignores this KahaDB attribute with a warning: {@code writeBufferSize} sizes the preallocated
   * log segments.
   */
  public void setPreallocationScope(String unused) {
    ignore("preallocationScope", SEGMENTS);
  }

  /**
   * Ignores this KahaDB attribute with a warning: {@code writeBufferSize} sizes the preallocated
   * log segments.
   */
  public void setPreallocationStrategy(String unused) {
    ignore("preallocationStrategy", SEGMENTS);
  }

  /**
   * Ignores this KahaDB attribute with a warning: {@code writeBufferSize} spaces the checkpoints.
   */
  public void setCheckpointInterval(String unused) {
    ignore("checkpointInterval", CHECKPOINTS);
  }

  /** Ignores this KahaDB attribute with a warning: Levee sizes its write batches itself. */
  public void setJournalMaxWriteBatchSize(String unused) {
    ignore("journalMaxWriteBatchSize", BATCHES);
  }

  /** Ignores this KahaDB attribute with a warning: Levee sizes its write batches itself. */
  public void setMaxAsyncJobs(String unused) {
    ignore("maxAsyncJobs", BATCHES);
  }

  /**
   * Ignores this KahaDB attribute with a warning: Levee syncs every synchronous send and commit.
   */
  public void setEnableJournalDiskSyncs(String unused) {
    ignore("enableJournalDiskSyncs", SYNCS);
  }

  /**
   * Ignores this KahaDB attribute with a warning: Levee syncs every synchronous send and commit.
   */
  public void setJournalDiskSyncStrategy(String unused) {
    ignore("journalDiskSyncStrategy", SYNCS);
  }

  /**
   * Ignores this KahaDB attribute with a warning: Levee syncs every synchronous send and commit.
   */
  public void setJournalDiskSyncInterval(String unused) {
    ignore("journalDiskSyncInterval", SYNCS);
  }

  /** Ignores this KahaDB attribute with a warning: Levee reclaims disk space continuously. */
  public void setCleanupInterval(String unused) {
    ignore("cleanupInterval", CLEANUP);
  }

  /** Ignores this KahaDB attribute with a warning: Levee reclaims disk space continuously. */
  public void setCleanupOnStop(String unused) {
    ignore("cleanupOnStop", CLEANUP);
  }

  /** Ignores this KahaDB attribute with a warning: Levee reclaims disk space continuously. */
  public void setEnableAckCompaction(String unused) {
    ignore("enableAckCompaction", CLEANUP);
  }

  /** Ignores this KahaDB attribute with a warning: Levee reclaims disk space continuously. */
  public void setCompactAcksAfterNoGC(String unused) {
    ignore("compactAcksAfterNoGC", CLEANUP);
  }

  /** Ignores this KahaDB attribute with a warning: Levee reclaims disk space continuously. */
  public void setCompactAcksIgnoresStoreGrowth(String unused) {
    ignore("compactAcksIgnoresStoreGrowth", CLEANUP);
  }

  /** Ignores this KahaDB attribute with a warning: Levee always writes and verifies checksums. */
  public void setChecksumJournalFiles(String unused) {
    ignore("checksumJournalFiles", CHECKSUMS);
  }

  /** Ignores this KahaDB attribute with a warning: Levee always writes and verifies checksums. */
  public void setCheckForCorruptJournalFiles(String unused) {
    ignore("checkForCorruptJournalFiles", CHECKSUMS);
  }

  /** Ignores this KahaDB attribute with a warning: use {@code levee repair} for a damaged store. */
  public void setIgnoreMissingJournalfiles(String unused) {
    ignore("ignoreMissingJournalfiles", DAMAGE);
  }

  /** Ignores this KahaDB attribute with a warning: use {@code levee repair} for a damaged store. */
  public void setForceRecoverIndex(String unused) {
    ignore("forceRecoverIndex", DAMAGE);
  }

  /** Ignores this KahaDB attribute with a warning: use {@code levee repair} for a damaged store. */
  public void setArchiveCorruptedIndex(String unused) {
    ignore("archiveCorruptedIndex", DAMAGE);
  }

  /** Ignores this KahaDB attribute with a warning: the index is always in {@code directory}. */
  public void setIndexDirectory(String unused) {
    ignore("indexDirectory", ONE_DIRECTORY);
  }

  /** Ignores this KahaDB attribute with a warning: Levee stores a topic message before dispatch. */
  public void setConcurrentStoreAndDispatchTopics(String unused) {
    ignore("concurrentStoreAndDispatchTopics", TOPICS);
  }

  /**
   * Ignores this KahaDB attribute with a warning: Levee detects a duplicate of any stored message.
   */
  public void setFailoverProducersAuditDepth(String unused) {
    ignore("failoverProducersAuditDepth", AUDIT);
  }

  private static void ignore(String attribute, String advice) {
    LoggerFactory.getLogger(AdapterLog.NAME)
        .warn("Ignoring the KahaDB attribute {}. {}", attribute, advice);
  }

  private static IllegalArgumentException refusal(String attribute, String advice) {
    return BadProperty.of(
        "Levee does not support the KahaDB attribute " + attribute + "; remove it. " + advice);
  }
}
