package io.levee.faults.embedded;

import io.levee.faults.archive.ArchiveOracle;
import io.levee.faults.archive.ArchiveOracle.Ledger;
import io.levee.faults.archive.ArchiveVolume;
import io.levee.faults.archive.ArchiveVolume.ArchiveFault;
import io.levee.faults.check.Stores;
import io.levee.faults.embedded.child.Contents;
import io.levee.faults.embedded.child.Settings.Setting;
import io.levee.faults.embedded.child.StoreChild;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Directories;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A store that writes an archive, and an oracle that restores from it in this process. */
public final class ArchivedStore extends Embedded {

  /** What the store says about its archive. {@code commit} was the newest one before the wait. */
  record Status(
      boolean archived,
      long commit,
      long gaps,
      long archivedCommit,
      boolean restorable,
      boolean failing,
      String text) {}

  static final Duration LIMIT = Duration.ofMinutes(1);

  private static final long DISK_BYTES = 128 << 20;
  private static final long MIB = 1 << 20;

  final ArchiveVolume volume;
  final ArchiveOracle oracle;

  /** Whether the store has had a reason to count a gap. */
  boolean mayReportGap;

  private final List<Incident> incidents;

  /** Whether the store ages before it gets the archive. */
  private final boolean late;

  private boolean aged;

  public ArchivedStore(Run run) throws Exception {
    super(run, true, incidents(run).stream().flatMap(incident -> incident.store().stream()));
    incidents = incidents(run);
    late = random.nextInt(5) == 0;
    List<ArchiveFault> faults =
        incidents.stream().flatMap(incident -> incident.archive().stream()).toList();
    settings =
        settings.with(
            Setting.ARCHIVE_WAKE_COMMITS,
            random.nextBoolean() || incidents.isEmpty() ? random.nextInt(1, 6) : 0);
    limit(random.nextInt(5) == 0, Setting.ARCHIVE_RETENTION_MILLIS, 2_000);
    limit(random.nextInt(5) == 0, Setting.ARCHIVE_BYTES, MIB);
    // The workload could overrun this limit even on a healthy disk, where no gap is accepted.
    limit(
        random.nextInt(3) == 0 && faults.stream().anyMatch(ArchiveFault::isOutage),
        Setting.ARCHIVE_BACKLOG_BYTES,
        MIB);
    volume =
        faults.stream().anyMatch(ArchiveFault::needsDisk)
            ? ArchiveVolume.mounted(scratch("archive-disk"), DISK_BYTES)
            : ArchiveVolume.plain(scratch("archive-disk"));
    oracle = newOracle(settings.archive(volume.archive()));
    archive = late ? "" : volume.archive().toString();
  }

  private static List<Incident> incidents(Run run) {
    return run.faults().stream()
        .filter(Incident.class::isInstance)
        .map(Incident.class::cast)
        .toList();
  }

  /** Makes an option small enough to act within a round. */
  private void limit(boolean chosen, Setting key, long value) {
    if (chosen) {
      settings = settings.with(key, value);
      run.count("small limit", Fault.label(key));
    }
  }

  /** It does not restore to the store's disk: a mapped library would prevent an unmount. */
  ArchiveOracle newOracle(ArchiveOptions options) {
    return new ArchiveOracle(
        options, scratch("restored"), this::compare, result -> run.count("archive", result));
  }

  private Optional<String> compare(MessageStore restored, Ledger.Moment moment) throws Exception {
    for (DestinationInfo queue : restored.destinations()) {
      Stores.messages(restored, queue); // checks its counter
    }
    return prefix.compareAt(
        Contents.of(restored, settings),
        moment.commit(),
        moment.committedMillis(),
        moment.untilMillis());
  }

  @Override
  void afterAgeing() throws Exception {
    if (!late) {
      awaitArchived(); // segments are reused only once they are archived
    }
  }

  @Override
  public void recover() throws Exception {
    if (!aged && late) { // the first fault may hit the first base
      stop();
      archive = volume.archive().toString();
    } else if (!incidents.isEmpty() && !aged) {
      settle(Duration.ZERO);
    } else if (!incidents.isEmpty()) {
      work(10);
      settle(Duration.ZERO);
      oracle.restoreNewest();
      oracle.restoreAtRandom(random);
    }
    aged = true;
    super.recover();
  }

  Status await(Duration limit) throws IOException, InterruptedException {
    StoreChild.Reply reply = running().call("await", limit.toMillis()).require("awaitArchived");
    List<String> words = reply.words();
    return new Status(
        Boolean.parseBoolean(words.get(0)),
        Long.parseLong(words.get(1)),
        Long.parseLong(words.get(2)),
        Long.parseLong(words.get(3)),
        Boolean.parseBoolean(words.get(4)),
        Boolean.parseBoolean(words.get(5)),
        reply.text());
  }

  /** Fails unless the running store reports that all its commits are archived. */
  Status awaitArchived() throws IOException, InterruptedException {
    Status status = await(LIMIT);
    Finding.STALLED.unless(
        status.archived(),
        "The archive is behind after " + LIMIT.toSeconds() + " s: " + status.text());
    return status;
  }

  /** Checks that the archive has caught up and lost nothing. */
  void settle(Duration patience) throws IOException, InterruptedException {
    allowOverrun();
    Status status = awaitArchived();
    oracle.settle(range -> range.lastCommit() >= status.commit(), patience);
    Finding.ARCHIVE_GAP.unless(
        status.gaps() == 0 || mayReportGap, "The store counts a gap: " + status.text());
  }

  void allowOverrun() {
    if (settings.is(Setting.ARCHIVE_BACKLOG_BYTES)) {
      allowGap();
    }
  }

  void allowGap() {
    mayReportGap = true;
    oracle.allowLoss();
  }

  /** Restores the commit that the status calls restorable. */
  void checkStatus() throws IOException, InterruptedException {
    Status status = await(Duration.ZERO);
    if (status.restorable()) {
      oracle.checkPromise(status.archivedCommit());
    }
  }

  /** Sends and consumes about {@code bytes} in few commits. */
  void churn(long bytes) throws IOException, InterruptedException {
    for (long sent = 0; sent < bytes; sent += 400_000) {
      commit("+churn=100000 ".repeat(4));
      commit("-churn=4");
    }
  }

  @Override
  public void close() throws IOException {
    try (volume) {
      try {
        volume.resume(); // a child cannot end while it waits for the disk
      } finally {
        super.close();
      }
      if (Files.isSymbolicLink(volume.archive())) {
        Directories.copy(volume.archive().toRealPath(), scratch("archive"));
      }
    }
    Files.deleteIfExists(scratch("archive-disk").resolve("image"));
  }
}
