package io.levee.activemq;

import io.levee.activemq.admin.BackupControl;
import io.levee.activemq.admin.BranchControl;
import io.levee.activemq.admin.OpenData;
import io.levee.activemq.admin.StoreMetricsReader;
import io.levee.activemq.destination.StoreHandle;
import io.levee.store.ArchiveStatus;
import io.levee.store.FlowControlReason;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import io.levee.store.ScrubStatus;
import io.levee.store.Scrubber;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.management.openmbean.CompositeData;
import javax.management.openmbean.TabularData;

/** The management view of the adapter. */
final class LeveePersistenceAdapterView extends StoreMetricsReader
    implements LeveePersistenceAdapterViewMBean, ScrubView {

  private final LeveePersistenceAdapter adapter;
  private final BranchControl branches;
  private final StoreHandle handle;

  LeveePersistenceAdapterView(LeveePersistenceAdapter adapter, BranchControl branches) {
    super(adapter, adapter.handle());
    this.adapter = adapter;
    this.branches = branches;
    this.handle = adapter.handle();
    setDataViewCallable(() -> adapter.getDirectory().getAbsolutePath());
    setInflightTransactionViewCallable(() -> adapter.handle().transactions().toString());
  }

  @Override
  public String getProducersBlockedBy() {
    return adapter.flowControlReasons().orElse(Set.of()).stream()
        .map(FlowControlReason::label)
        .collect(Collectors.joining(","));
  }

  @Override
  public String[] getPausedDestinations() {
    return handle.pausedDestinations().orElse(Set.of()).stream()
        .map(PlainText::of)
        .toArray(String[]::new);
  }

  @Override
  public TabularData getStoreQuotas() throws Exception {
    return OpenData.quotas(handle.quotas().uses());
  }

  @Override
  public TabularData listBranches(long afterNumber, int limit) throws Exception {
    return branches.list(afterNumber, limit);
  }

  @Override
  public String[] showBranch(String branch) throws Exception {
    return branches.show(branch).toArray(String[]::new);
  }

  @Override
  public void commitBranch(String branch) throws Exception {
    requireAllowed("commitBranch", "levee xa commit");
    branches.commit(branch);
  }

  @Override
  public void rollbackBranch(String branch) throws Exception {
    requireAllowed("rollbackBranch", "levee xa rollback");
    branches.rollback(branch);
  }

  @Override
  public void forgetBranch(String branch) throws Exception {
    requireAllowed("forgetBranch", "levee xa forget");
    branches.forget(branch);
  }

  @Override
  public CompositeData backup(String directory) throws Exception {
    requireAllowed("backup", "levee backup");
    return BackupControl.backup(handle, directory);
  }

  private void requireAllowed(String operation, String command) {
    if (!adapter.allowsJmxAdmin()) {
      throw new IllegalStateException(
          "The JMX operation %s is off. Run '%s', or set the adapter's allowJmxAdmin to true."
              .formatted(operation, command));
    }
  }

  @Override
  public String getArchiveDirectory() {
    return adapter.archiveOptions().map(archive -> archive.directory().toString()).orElse("");
  }

  @Override
  public long getArchivedCommit() {
    return adapter.archiveStatus().map(ArchiveStatus::archivedCommit).orElse(0L);
  }

  @Override
  public long getArchiveLagMillis() {
    return adapter.archiveStatus().map(ArchiveStatus::lagMillis).orElse(0L);
  }

  @Override
  public long getArchiveLagCommits() {
    return adapter.archiveStatus().map(ArchiveStatus::lagCommits).orElse(0L);
  }

  @Override
  public long getArchiveBacklogBytes() {
    return adapter.archiveStatus().map(ArchiveStatus::backlogBytes).orElse(0L);
  }

  @Override
  public long getArchiveGaps() {
    return adapter.archiveStatus().map(ArchiveStatus::gaps).orElse(0L);
  }

  @Override
  public boolean isArchiveRestorable() {
    return adapter.archiveStatus().map(ArchiveStatus::restorable).orElse(false);
  }

  @Override
  public String getArchiveError() {
    return adapter.archiveStatus().map(ArchiveStatus::error).orElse("");
  }

  @Override
  public Optional<Scrubber> scrubber() {
    try {
      return handle.call(MessageStore::scrubber);
    } catch (IOException e) {
      throw new IllegalStateException(e.getMessage()); // a client may lack the cause's class
    }
  }

  @Override
  public ScrubStatus scrubStatus() {
    return handle
        .metrics()
        .orElseThrow(() -> new IllegalStateException("The store is not open."))
        .scrub();
  }
}
