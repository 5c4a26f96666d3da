package io.levee.spring.store.upgrade;

import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.spring.store.upgrade.XaSql.Location;
import io.levee.spring.store.upgrade.XaSql.Prepared;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.Bytes;
import io.levee.store.DtxStore;
import io.levee.store.PlainText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the XA branches of a directory of 1.2: commits those that its log has a decision for, and
 * rolls back the rest. It decides all of them before it ends any, and moves the log only after the
 * last, so a start that is killed or refused can be repeated.
 */
public final class InDoubtBranches {

  private static final Logger LOG = LoggerFactory.getLogger(InDoubtBranches.class);
  private static final String LOG_DIRECTORY = "transaction-log";
  private static final String OBJECT_STORE = "ShadowNoFileLockStore/defaultStore";
  private static final String ENTRIES = "StateManager/BasicAction/TwoPhaseCoordinator/AtomicAction";
  private static final String STORE_PREFIX = "levee-store-1 ";
  private static final long SETTLE_MILLIS = 500;

  private final Path directory;
  private final Path objectStore;
  private final DtxStore store;
  private final Statement sql; // null without a database
  private final XaSql dialect; // null without a database that this class knows
  private final Map<BranchId, BranchInfo> inStore = new LinkedHashMap<>();
  private final Map<BranchId, Prepared> inDatabase = new LinkedHashMap<>();

  /** Files that record what was decided for empty entries, in case this start is killed. */
  private final List<Path> notes = new ArrayList<>();

  private InDoubtBranches(Path directory, DtxStore store, Statement sql) throws SQLException {
    this.directory = directory;
    this.store = store;
    this.sql = sql;
    objectStore = directory.resolve(LOG_DIRECTORY).resolve(OBJECT_STORE);
    dialect = sql == null ? null : XaSql.of(sql.getConnection().getMetaData()).orElse(null);
  }

  /** Returns whether {@code directory} has the files of 1.2. */
  public static boolean mayExistIn(Path directory) {
    return Files.exists(directory.resolve(BrokerLayout.XA_NODE_FILE))
        || Files.exists(directory.resolve(LOG_DIRECTORY));
  }

  /**
   * Ends the branches, and renames the files of 1.2. The open store is the directory's lock.
   *
   * @throws IllegalStateException if a branch cannot be decided or ended
   */
  public static void end(Path directory, DtxStore store, Optional<DataSource> database) {
    try (Connection connection = database.isPresent() ? database.get().getConnection() : null;
        Statement sql = connection == null ? null : connection.createStatement()) {
      if (connection != null) {
        connection.setAutoCommit(true);
      }
      new InDoubtBranches(directory, store, sql).end();
    } catch (SQLException | IOException e) {
      throw new IllegalStateException(
          ("Cannot end the XA branches that Levee 1.2 may have left in %s: %s. The first start after"
                  + " the upgrade needs the database and a writable directory. Start again when"
                  + " it has both.")
              .formatted(directory, e),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while upgrading " + directory, e);
    }
  }

  private void end() throws SQLException, IOException, InterruptedException {
    list(node());
    Set<BranchId> committing = decide();
    for (Path note : notes) {
      Files.write(note, new byte[0]);
      DurableFiles.sync(note.getParent());
    }
    for (BranchId id : inDatabase.keySet()) {
      endInDatabase(id, committing.contains(id));
    }
    inStore.values().forEach(branch -> endInStore(branch, committing.contains(branch.id())));
    // In this order, because a log without its node identifier is refused.
    setAside(LOG_DIRECTORY);
    setAside(BrokerLayout.XA_NODE_FILE);
    LOG.info(
        "Upgraded {} from Levee 1.2, and ended {} XA branches",
        directory,
        inDatabase.size() + inStore.size());
  }

  private Bytes node() throws IOException {
    Path file = directory.resolve(BrokerLayout.XA_NODE_FILE);
    String node = Files.exists(file) ? Files.readString(file).strip() : "";
    if (node.isEmpty()) {
      throw refusal(
          ("%s is missing or empty, so this node's branches cannot be told from others'. Restore"
                  + " it. If no branch is in doubt, you can instead move it and %s away.")
              .formatted(file, directory.resolve(LOG_DIRECTORY)));
    }
    return Bytes.utf8(node);
  }

  private void list(Bytes node) throws SQLException, InterruptedException {
    for (List<BranchInfo> page = store.list(0, 1000).items();
        !page.isEmpty();
        page = store.list(page.getLast().number(), 1000).items()) {
      page.stream().filter(it -> isOf(node, it.id())).forEach(it -> inStore.put(it.id(), it));
    }
    if (dialect == null) {
      if (sql != null) {
        LOG.warn(
            "Cannot list the prepared transactions of this database. Unless Levee 1.2 has stopped"
                + " cleanly, roll back those with the node identifier {}",
            PlainText.of(node.toUtf8()));
      }
      return;
    }
    if (dialect.isReplica(sql)) {
      throw refusal("the database is a replica or read-only. Connect to the primary.");
    }
    inDatabase.putAll(dialect.list(sql));
    inDatabase.keySet().removeIf(id -> !isOf(node, id));
    if (!inDatabase.isEmpty()) {
      // A running copy of this directory ends its own branches meanwhile. And MariaDB can confirm
      // a commit without doing it while the session that has prepared the branch ends.
      Thread.sleep(SETTLE_MILLIS);
      inDatabase.keySet().retainAll(dialect.list(sql).keySet());
    }
  }

  private static boolean isOf(Bytes node, BranchId id) {
    byte[] global = id.globalId().toArray();
    return id.formatId() == LogEntry.FORMAT_ID
        && global.length == LogEntry.UID_BYTES + node.size()
        && Bytes.copyOf(global, LogEntry.UID_BYTES, node.size()).equals(node);
  }

  /** Returns the branches to commit. */
  private Set<BranchId> decide() throws SQLException, IOException {
    List<BranchId> all =
        Stream.concat(inDatabase.keySet().stream(), inStore.keySet().stream()).toList();
    if (!Files.isDirectory(objectStore) && all.stream().anyMatch(this::isPrepared)) {
      throw refusal("its log %s is missing. Restore it. %s".formatted(objectStore, byHand(all)));
    }
    Map<Path, List<BranchId>> transactions = new TreeMap<>();
    Path entries = objectStore.resolve(ENTRIES);
    if (Files.exists(entries)) {
      DurableFiles.list(entries).forEach(file -> transactions.put(file, new ArrayList<>()));
    }
    for (BranchId id : all) {
      Path file = entries.resolve(LogEntry.fileName(id));
      transactions.computeIfAbsent(file, none -> new ArrayList<>()).add(id);
      Optional<String> other =
          Optional.ofNullable(inDatabase.get(id)).flatMap(Prepared::otherDatabase);
      if (other.isPresent()) {
        throw refusal(
            "the branch %s is prepared in the database %s of this server. Connect to that database."
                .formatted(id, other.get()));
      }
    }
    Set<BranchId> committing = new HashSet<>();
    for (Map.Entry<Path, List<BranchId>> transaction : transactions.entrySet()) {
      if (!Files.notExists(transaction.getKey())
          && commits(transaction.getKey(), transaction.getValue())) {
        committing.addAll(transaction.getValue());
      }
    }
    return committing;
  }

  private boolean commits(Path file, List<BranchId> open) throws SQLException, IOException {
    // Killed while it logged the decision: both branches have voted to commit. One that is left
    // alone proves nothing, because a full disk also leaves an empty entry, and rolls back.
    Path note = directory.resolve(LOG_DIRECTORY).resolve("commit-" + file.getFileName());
    if (Files.size(file) == 0
        && (open.size() != 1 || Files.exists(note))
        && open.stream().allMatch(this::isPrepared)) {
      notes.add(note);
      return true;
    }
    LogEntry entry;
    try {
      entry = LogEntry.read(file);
    } catch (IllegalArgumentException e) {
      throw refusal(
          "the log entry %s is damaged: %s. Restore it. %s Then move the entry away."
              .formatted(file, e.getMessage(), byHand(open)));
    }
    if (entry.awaited().isEmpty()) {
      LOG.warn(
          "Levee 1.2 has reported a heuristic outcome for the transaction {}", file.getFileName());
    }
    if (!entry.commit()) {
      return false;
    }
    if (open.stream().anyMatch(id -> isPrepared(id) && !entry.awaited().containsKey(id))) {
      throw refusal("the log entry %s has a heuristic outcome. %s".formatted(file, byHand(open)));
    }
    for (Map.Entry<BranchId, String> branch : entry.awaited().entrySet()) {
      Optional<String> place =
          open.contains(branch.getKey()) ? Optional.empty() : elsewhere(branch.getValue());
      if (place.isPresent()) {
        throw refusal(
            ("the log entry %s commits the branch %s, which was prepared in %s. %s Commit them only"
                    + " if that branch has committed, and then move the entry away.")
                .formatted(file, branch.getKey(), place.get(), byHand(open)));
      }
    }
    return true;
  }

  /** Returns empty if an unlisted branch from {@code logged} has committed; else the way out. */
  private Optional<String> elsewhere(String logged) throws SQLException {
    if (logged.equals(store.storeId().map(id -> STORE_PREFIX + id).orElse(""))) {
      return Optional.empty();
    }
    if (logged.startsWith(STORE_PREFIX)) {
      return Optional.of(
          "the store with the id %s. Put that store back"
              .formatted(logged.substring(STORE_PREFIX.length())));
    }
    Location location = Location.parse(logged).orElse(null);
    if (location == null || (sql != null && dialect == null)) {
      return Optional.of(
          "a resource that only Levee 1.2 can reach. Start 1.2 once more, and stop it cleanly");
    }
    return dialect != null && dialect.isAt(location, sql)
        ? Optional.empty()
        : Optional.of(
            "%s as user %s, but the application %s. Start it with the earlier database and user"
                .formatted(
                    location.address(),
                    location.user(),
                    sql == null
                        ? "has no database"
                        : "connects to %s as user %s"
                            .formatted(
                                XaSql.address(sql.getConnection()),
                                sql.getConnection().getMetaData().getUserName())));
  }

  private boolean isPrepared(BranchId id) {
    return inDatabase.containsKey(id) || inStore.get(id).state() == BranchInfo.State.PREPARED;
  }

  private String byHand(List<BranchId> branches) {
    List<String> commands = new ArrayList<>();
    for (BranchId id : branches.stream().filter(this::isPrepared).sorted().toList()) {
      commands.add(
          inDatabase.containsKey(id)
              ? dialect.statement(inDatabase.get(id), true)
              : "levee xa commit %s %s".formatted(PlainText.quote(directory.toString()), id));
    }
    return commands.isEmpty()
        ? "Or check the transaction's rows; none of its branches is listed here."
        : ("Or end the open branches by hand, with these commands or their rollbacks, all of a"
                + " transaction alike. If a part has committed, commit the rest: %s.")
            .formatted(String.join("; ", commands));
  }

  private void endInDatabase(BranchId id, boolean commit) throws SQLException {
    Prepared branch = inDatabase.get(id);
    try {
      dialect.end(sql, branch, commit);
    } catch (SQLException e) {
      if (dialect.list(sql).containsKey(id)) {
        IllegalStateException refusal =
            refusal(
                ("the database refuses %s: %s. Connect as the user who has prepared that branch, or"
                        + " run the statement as that user. If a session of Levee 1.2 still exists"
                        + " in the server, end it first.")
                    .formatted(dialect.statement(branch, commit), e.getMessage()));
        refusal.initCause(e);
        throw refusal;
      }
      if (commit && !XaSql.meansEnded(e)) {
        IllegalStateException refusal =
            refusal(
                ("the database has failed %s, and no longer lists that branch: %s. Its writes may be"
                        + " lost. Check the transaction's rows; the next start takes it as committed.")
                    .formatted(dialect.statement(branch, true), e.getMessage()));
        refusal.initCause(e);
        throw refusal;
      }
      LOG.info("The XA branch {} has already ended in the database: {}", id, e.getMessage());
      return;
    }
    LOG.info("{} the XA branch {} in the database", commit ? "Committed" : "Rolled back", id);
  }

  private void endInStore(BranchInfo branch, boolean commit) {
    if (!isPrepared(branch.id())) {
      LOG.warn("An operator has ended the XA branch {} with {}", branch.id(), branch.state());
      store.forget(branch.id());
      return;
    }
    if (commit) {
      store.commit(branch.id());
    } else {
      store.rollback(branch.id());
    }
    LOG.info("{} the XA branch {} in the store", commit ? "Committed" : "Rolled back", branch.id());
  }

  private void setAside(String name) throws IOException {
    Path file = directory.resolve(name);
    if (Files.exists(file)) {
      Path target = directory.resolve(name + ".old");
      for (int number = 2; Files.exists(target); number++) {
        target = directory.resolve(name + ".old" + number);
      }
      Files.move(file, target, StandardCopyOption.ATOMIC_MOVE);
      DurableFiles.sync(directory);
    }
  }

  private IllegalStateException refusal(String reason) {
    return new IllegalStateException(
        PlainText.of("Cannot upgrade %s from Levee 1.2: %s".formatted(directory, reason)));
  }
}
