package io.levee.cli.transfer.kahadb;

import io.levee.activemq.admin.OfflineJobs;
import io.levee.activemq.schema.ScheduledPayload;
import io.levee.cli.message.JmsDecoder;
import io.levee.cli.transfer.format.JmsCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.protobuf.Buffer;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.apache.activemq.store.kahadb.data.KahaAddScheduledJobCommand;
import org.apache.activemq.store.kahadb.data.KahaTraceCommand;
import org.apache.activemq.store.kahadb.disk.journal.Location;
import org.apache.activemq.store.kahadb.scheduler.JobSchedulerStoreImpl;
import org.apache.activemq.util.ByteSequence;

/**
 * A new KahaDB directory, opened through KahaDB's adapter and tuned for a bulk load without syncs.
 */
final class KahaDbWriter implements AutoCloseable {

  /** Pages of 4 KiB; the defaults need more than a heap of 256 MiB. */
  private static final int INDEX_PAGES = 2_000;

  private static final long FULL_BYTES = 1 << 20;

  private final KahaDBPersistenceAdapter adapter = new KahaDBPersistenceAdapter();
  private final JobSchedulerStoreImpl jobs = new JobSchedulerStoreImpl();

  KahaDbWriter(Path directory) throws Exception {
    BrokerService broker =
        new BrokerService() {
          @Override
          public void handleIOException(IOException failure) {
            // KahaDB throws it after this call; a broker would stop itself here.
          }
        };
    broker.setUseJmx(false);
    adapter.setBrokerService(broker);
    adapter.setDirectory(directory.toFile());
    adapter.setUseLock(false);
    adapter.setJournalDiskSyncStrategy("never");
    adapter.setEnableIndexDiskSyncs(false);
    adapter.setEnableIndexRecoveryFile(false);
    adapter.setCheckpointInterval(0);
    adapter.setCleanupInterval(0);
    adapter.setCleanupOnStop(false);
    adapter.setIndexCacheSize(INDEX_PAGES);
    adapter.setIndexWriteBatchSize(INDEX_PAGES);
    // A stored message still names the transaction that sent it, which is long committed.
    adapter.setTransactionIdTransformer(id -> null);
    jobs.setDirectory(directory.resolve(KahaDbExport.SCHEDULER).toFile());
    jobs.setUseLock(false);
    jobs.setEnableJournalDiskSyncs(false);
    jobs.setEnableIndexDiskSyncs(false);
    jobs.setEnableIndexRecoveryFile(false);
    jobs.setIndexCacheSize(INDEX_PAGES);
    adapter.start();
  }

  /** After a failed write, KahaDB only reports that its writer thread has stopped. */
  static IOException explain(IOException failure, Path directory) throws IOException {
    if (Files.getFileStore(directory).getUsableSpace() < FULL_BYTES) {
      return new IOException("The disk is full. Free some space.", failure);
    }
    return String.valueOf(failure.getMessage()).contains("Writer Thread Shutdown")
        ? new IOException(
            "KahaDB cannot write its journal. Run with --verbose to see why.", failure)
        : failure;
  }

  PersistenceAdapter adapter() {
    return adapter;
  }

  /** KahaDB's {@code JobScheduler} would restart the delay, and sync every job. */
  void schedule(String scheduler, OfflineJobs.Job job) throws IOException {
    try {
      jobs.start();
    } catch (Exception e) {
      throw new IOException("Cannot open KahaDB's scheduler store: " + e.getMessage(), e);
    }
    KahaAddScheduledJobCommand command = new KahaAddScheduledJobCommand();
    command.setScheduler(scheduler);
    command.setJobId(job.id());
    command.setStartTime(job.startMillis());
    command.setCronEntry(job.cron());
    command.setDelay(job.delayMillis());
    command.setPeriod(job.periodMillis());
    command.setRepeat(job.repeat());
    command.setNextExecutionTime(job.dueAtMillis());
    // KahaDB makes its broker use the version that it was created with, which is the default.
    ByteSequence payload =
        ScheduledPayload.rewritten(
            new ByteSequence(job.payload().toArray()),
            JmsDecoder.scheduledVersion(job.payload()),
            JmsCodec.DEFAULT_JOB_VERSION);
    command.setPayload(new Buffer(payload.getData(), payload.getOffset(), payload.getLength()));
    jobs.store(command, false);
  }

  /** Waits for the journals' writer threads, which only log a failure that nobody waits for. */
  void awaitWrites() throws IOException, InterruptedException {
    Location last =
        adapter.getStore().store(new KahaTraceCommand().setMessage("EXPORTED"), () -> {});
    last.getLatch().await();
    if (last.getException().get() != null) {
      throw last.getException().get();
    }
    if (jobs.isStarted()) {
      jobs.store(new KahaTraceCommand().setMessage("EXPORTED"), true);
    }
  }

  @Override
  public void close() throws IOException {
    try {
      try {
        jobs.stop();
      } finally {
        adapter.stop();
      }
    } catch (Exception e) {
      throw new IOException("Cannot close KahaDB: " + e.getMessage(), e);
    }
  }
}
