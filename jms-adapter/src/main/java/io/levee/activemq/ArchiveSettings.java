package io.levee.activemq;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.host.BadProperty;
import io.levee.activemq.host.PropertyText;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.leveldb.edit.ArchiveHint;
import io.levee.leveldb.engine.directory.BrokerLayout;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.LoggerFactory;

/**
 * The archive properties of the {@link LeveePersistenceAdapter}, and KahaDB's names for them. They
 * are checked together when it starts. Nothing here touches the archive's disk, which may hang.
 */
abstract class ArchiveSettings extends ReplicationSettings {

  /** Where KahaDB archives by default, in its own directory. */
  private static final String KAHADB_DEFAULT = "data-archive";

  /** The {@code archiveDirectory} that switches it off. YAML would read "off" as a boolean. */
  private static final String NONE = "none";

  /** The longest that the archive allows. */
  private static final long FOREVER_MILLIS = Duration.ofDays(36_500).toMillis();

  /** As it was given; empty if the property is absent. */
  private Optional<String> archiveSetting = Optional.empty();

  private boolean retentionIsSet;
  private Optional<Path> archiveDirectory = Optional.empty();
  private Optional<Path> directoryArchive = Optional.empty();
  private Optional<Boolean> archiveDataLogs = Optional.empty();

  /** Its directory is replaced at the start. */
  private ArchiveOptions limits = ArchiveOptions.of(Path.of(KAHADB_DEFAULT));

  /**
   * Turns on the archive: a base backup and every commit, from which {@code levee restore} rebuilds
   * the store as of any moment. A store that has an archive does not start without this property,
   * until {@code none} has switched the archive off. Both brokers of a standby pair, and all nodes
   * of a cluster, must reach the same directory. While it is on, messages that are consumed at once
   * are written too.
   */
  public void setArchiveDirectory(String directory) {
    archiveSetting = Optional.ofNullable(directory).map(String::strip);
    archiveDirectory = isNone() ? Optional.empty() : path("archiveDirectory", directory);
  }

  /**
   * How far back the archive can restore, from one second to 100 years. Default: 7 days, but 100
   * years with {@code archiveDataLogs}.
   */
  public void setArchiveRetentionMillis(long millis) {
    change("archiveRetentionMillis", options -> options.withRetentionMillis(millis));
    retentionIsSet = true;
  }

  /**
   * The size beyond which the archive's oldest history is deleted early, at least {@code 1mb}. The
   * last state that can be restored always stays. Default: 0, for no limit.
   */
  public void setArchiveLimit(String size) {
    long bytes = PropertyText.bytes("archiveLimit", size);
    change("archiveLimit", options -> options.withMaxBytes(bytes));
  }

  /**
   * The extra disk space that the store may use for commits that are not yet archived, at least
   * {@code 1mb}. Beyond it the archive gets a gap. Default: {@code 1gb}.
   */
  public void setArchiveBacklog(String size) {
    long bytes = PropertyText.bytes("archiveBacklog", size);
    change("archiveBacklog", options -> options.withMaxBacklogBytes(bytes));
  }

  /**
   * KahaDB's way to turn on the archive: in {@code directoryArchive}, or else in {@code
   * data-archive} in the adapter's directory. A cluster has no such default. {@code
   * archiveDirectory} needs no switch.
   */
  public void setArchiveDataLogs(boolean archive) {
    archiveDataLogs = Optional.of(archive);
  }

  /** Where {@code archiveDataLogs} archives. As in KahaDB, it turns nothing on by itself. */
  public void setDirectoryArchive(String directory) {
    directoryArchive = path("directoryArchive", directory);
  }

  private static Optional<Path> path(String property, String text) {
    try {
      return Optional.ofNullable(text)
          .filter(given -> !given.isBlank())
          .map(given -> Path.of(given).toAbsolutePath());
    } catch (InvalidPathException e) {
      throw BadProperty.of(property + " is not a path: " + e.getReason());
    }
  }

  private void change(String property, UnaryOperator<ArchiveOptions> change) {
    limits = BadProperty.check(property, () -> change.apply(limits));
  }

  /** The archive of an adapter whose absolute directory is {@code home}; empty if it is off. */
  final Optional<ArchiveOptions> archive(Path home) {
    return archiveDirectory
        .or(() ->
            archiveDataLogs
                .filter(on -> on)
                .map(on -> directoryArchive.orElse(home.resolve(KAHADB_DEFAULT))))
        .map(directory ->
            new ArchiveOptions(
                directory,
                // KahaDB never deletes what it has archived.
                retentionIsSet || !archiveDataLogs.orElse(false)
                    ? limits.retentionMillis()
                    : FOREVER_MILLIS,
                limits.maxBytes(),
                limits.maxBacklogBytes()));
  }

  /** Returns {@code options} with the archive of an adapter whose directory is {@code home}. */
  final StoreOptions withArchive(StoreOptions options, Path home) {
    return isSwitchedOff()
        ? options.withoutArchive()
        : archive(home).map(options::withArchive).orElse(options);
  }

  private boolean isNone() {
    return archiveSetting.filter(NONE::equalsIgnoreCase).isPresent();
  }

  /** Beside a blank {@code archiveDirectory}, a variable is missing and nothing was decided. */
  private boolean isSwitchedOff() {
    return isNone() || (archiveSetting.isEmpty() && !archiveDataLogs.orElse(true));
  }

  /** Refuses to end, unasked, the archiving of the KahaDB in {@code copyFrom}. */
  final void requireArchiveDecision(Path home) throws IOException {
    if (archive(home).isEmpty() && !isSwitchedOff()) {
      throw new IOException(
          "The KahaDB in copyFrom has archiveDataLogs=true, but Levee has no archive. On Levee's"
              + " bean, set archiveDataLogs=true or archiveDirectory to go on archiving, or"
              + " archiveDirectory=none to stop. If the migration is complete, you can remove"
              + " copyFrom instead.");
    }
  }

  /** Refuses properties that contradict each other, and warns of those without an effect. */
  final void checkArchive(Path home) throws IOException {
    if (isNone() && archiveDataLogs.orElse(false)) {
      throw new IOException(
          "archiveDirectory is none, but archiveDataLogs is true. Remove one of them.");
    }
    Optional<Path> chosen = archive(home).map(options -> options.directory().normalize());
    if (chosen.isEmpty()) {
      if (directoryArchive.isPresent() && archiveDataLogs.isEmpty()) {
        warn("directoryArchive has no effect without archiveDataLogs=true. No archive is written.");
      }
      if (!isSwitchedOff() && !replication().isSet()) {
        warnOfLastArchive(home.resolve(BrokerLayout.STORE));
      }
      return;
    }
    if (directoryArchive.isPresent() && !directoryArchive.map(Path::normalize).equals(chosen)) {
      if (archiveDataLogs.orElse(false)) {
        throw new IOException(
            "archiveDirectory is %s, but directoryArchive is %s. Remove one of them."
                .formatted(chosen.get(), directoryArchive.get()));
      }
      warn("Ignoring directoryArchive, because archiveDirectory is set.");
    }
    if (!archiveDataLogs.orElse(true)) {
      warn("Ignoring archiveDataLogs=false, because archiveDirectory is set.");
    }
    if (replication().isSet() && archiveDirectory.isEmpty() && directoryArchive.isEmpty()) {
      throw new IOException(
          "archiveDataLogs needs directoryArchive in a cluster: a node's own directory would get"
              + " only the commits that it made as the leader. Set directoryArchive to a directory"
              + " that all nodes share.");
    }
    if (home.normalize().startsWith(chosen.get())
        || chosen.get().startsWith(home.normalize().resolve(BrokerLayout.STORE))) {
      throw new IOException(
          "The archive cannot be in %s, which holds the store's own files. Choose another directory, best on another disk."
              .formatted(chosen.get()));
    }
  }

  /** A standby cannot read the store, and would learn of the refusal only when it is needed. */
  private static void warnOfLastArchive(Path store) {
    ArchiveHint.read(store)
        .ifPresent(archive ->
            warn(
                ("The store has archived to %s, but archiveDirectory is not set. While that"
                        + " archive is on, this broker can neither start nor take over.")
                    .formatted(archive)));
  }

  private static void warn(String message) {
    LoggerFactory.getLogger(AdapterLog.NAME).warn(message);
  }

  // For DurationBeanInfo.

  void archiveRetentionMillisFromXml(Object value) {
    setArchiveRetentionMillis(PropertyText.millis("archiveRetentionMillis", value));
  }
}
