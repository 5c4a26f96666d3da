package io.levee.spring.store;

import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.PlainText;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowMapper;

/** The statements on {@code levee_jobs}. Each joins the thread's transaction. */
final class JobRowTable {

  /** The most rows that one statement reads or changes. */
  static final int PAGE = 1_000;

  /** The due time of a dead letter, which keeps it out of the range of rows that should run. */
  static final long NEVER = Long.MAX_VALUE;

  /** The due time of a tombstone, which puts it first among its owner's due rows. */
  static final long CANCELLED = -1;

  /** Before a job's id, it makes that of its tombstone, which no statement on the job can find. */
  private static final String TOMBSTONE = "cancelled-";

  private static final int MAX_CANCEL_ATTEMPTS = 1_000;

  /** A row without its content. */
  record Ref(String id, long dueMillis, Destination destination, long bytes) {

    /** Returns the job's id if this is the tombstone that tells its owner to drop the copy. */
    Optional<String> cancelledJob() {
      return id.startsWith(TOMBSTONE)
          ? Optional.of(id.substring(TOMBSTONE.length()))
          : Optional.empty();
    }
  }

  private record Keyed(String id, String owner) {}

  private final JdbcTemplate jdbc;
  private final Dialect dialect;
  private final String application;
  private final String table;

  /** With stale statistics, MariaDB would scan the table for a list of ids. */
  private final String byPrimaryKey;

  /** From 11.6.2, MariaDB by default refuses to lock a row that is newer than the snapshot. */
  private final String latest;

  private final String insert;

  JobRowTable(ApplicationDatabase database, String application) {
    this.jdbc = database.jdbc();
    this.dialect = database.dialect();
    this.application = application;
    this.table = database.table("levee_jobs");
    this.byPrimaryKey = table + (dialect == Dialect.MYSQL ? " force index (primary)" : "");
    this.latest =
        dialect == Dialect.MYSQL
            ? "/*M!110602 set statement innodb_snapshot_isolation = off for */ "
            : "";
    this.insert =
        ("insert into %s (id, application, queue, owner, due, priority, job_key, attempts, channel,"
                + " reason, headers, payload) values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)")
            .formatted(table);
  }

  /**
   * Returns false if another row has the key. That leaves the transaction usable, and keeps the
   * other job from starting until it ends, so that the job sees what it has written.
   */
  boolean insert(JobRow row, String owner, Optional<String> key) {
    if (key.isEmpty()) {
      return jdbc.update(insert, statement -> bind(statement, row, owner, null)) > 0;
    }
    String stored = key(row.queue(), key.get());
    if (dialect == Dialect.MYSQL && awaitRunningJob(stored)) {
      return false;
    }
    // MySQL's failed insert has locked the key. PostgreSQL's has not, and H2's has not even waited
    // for a running job, whose commit frees the key.
    String lock = dialect == Dialect.POSTGRESQL ? " for share" : " for update";
    while (!insertUnlessDuplicate(row, owner, stored)) {
      if (dialect == Dialect.MYSQL || !withKey(stored, lock).isEmpty()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns whether a row still has the key. Inserts that wait together in MySQL's unique index
   * deadlock when the job commits, so they take turns at its row instead.
   */
  private boolean awaitRunningJob(String storedKey) {
    String lock = "select id from " + byPrimaryKey + " where id = ? and job_key = ? for update";
    return withKey(storedKey, "").stream()
        .anyMatch(
            it -> !jdbc.queryForList(latest + lock, String.class, it.id, storedKey).isEmpty());
  }

  private boolean insertUnlessDuplicate(JobRow row, String owner, String storedKey) {
    String sql = dialect == Dialect.POSTGRESQL ? insert + " on conflict do nothing" : insert;
    try {
      return jdbc.update(sql, statement -> bind(statement, row, owner, storedKey)) > 0;
    } catch (DuplicateKeyException e) {
      return false;
    }
  }

  void insertAll(List<JobRow> rows, String owner) {
    batch(insert, rows, (statement, row) -> bind(statement, row, owner, null));
  }

  private interface Binder<T> {
    void bind(PreparedStatement statement, T row) throws SQLException;
  }

  private <T> void batch(String sql, Collection<T> rows, Binder<T> binder) {
    jdbc.execute(
        sql,
        (PreparedStatement statement) -> {
          for (T row : rows) {
            binder.bind(statement, row);
            statement.addBatch();
          }
          return statement.executeBatch();
        });
  }

  private void bind(PreparedStatement statement, JobRow row, String owner, String key)
      throws SQLException {
    statement.setString(1, row.id());
    statement.setString(2, application);
    statement.setString(3, row.queue());
    statement.setString(4, owner);
    statement.setLong(5, row.channel().isPresent() ? NEVER : row.dueMillis());
    statement.setString(6, row.priority().name());
    statement.setString(7, key);
    statement.setInt(8, row.attempts());
    statement.setString(9, row.channel().orElse(null));
    statement.setString(10, row.channel().isPresent() ? storable(row.reason()) : null);
    statement.setBytes(11, row.header().toArray());
    statement.setBytes(12, row.body().toArray());
  }

  /** A hash fits any index, and no collation can take two keys for one. */
  private static String key(String queue, String key) {
    return JobIds.hash(queue.length() + ":" + queue + key);
  }

  /** PostgreSQL's text has no NUL. */
  private static String storable(String text) {
    return text.replace('\0', ' ');
  }

  /**
   * Like {@link Claims#take} for a job that keeps its row while it runs. It frees the key, so that
   * a new job is not dropped for one that has already read its data.
   *
   * @return empty if the job must not run, and otherwise the stored key or an empty string
   */
  Optional<String> begin(String id, String owner) {
    String sql = "select job_key from " + table + " where id = ? and owner = ? and channel is null";
    Optional<String> key =
        jdbc.query(sql, (row, n) -> Objects.toString(row.getString(1), ""), id, owner).stream()
            .findFirst();
    return key.filter(stored -> stored.isEmpty() || setKey(id, null));
  }

  boolean setKey(String id, String storedKey) {
    return jdbc.update("update " + table + " set job_key = ? where id = ?", storedKey, id) > 0;
  }

  /**
   * Deletes the row with this key, and returns its id. Whether or not there is one, other
   * transactions then wait for the key, so that a cancel and an enqueue replace the job as one.
   */
  Optional<String> cancel(String queue, String key, String owner) {
    String stored = key(queue, key);
    Optional<Keyed> job = deleteWithKey(stored, "").or(() -> lockAndDelete(queue, stored));
    job.filter(it -> !it.owner.equals(owner))
        .ifPresent(it -> insert(blank(TOMBSTONE + it.id, queue), it.owner, Optional.empty()));
    return job.map(Keyed::id);
  }

  /** A placeholder's insert waits for whoever has the key, and its deletion keeps the lock. */
  private Optional<Keyed> lockAndDelete(String queue, String storedKey) {
    JobRow placeholder = blank(JobIds.random(), queue);
    if (dialect == Dialect.MYSQL) {
      // Whoever waits in the unique index deadlocks with the enqueue that follows the other's
      // cancel, so they take turns at a primary key.
      JobRow turn = blank(JobIds.hash(storedKey + application), queue);
      upsert(turn, null);
      jdbc.update(latest + "delete from " + table + " where id = ?", turn.id());
      // The snapshot may be older than the row, and a locking read of a missing key deadlocks with
      // other enqueues. After this write, the row or the placeholder has the key.
      upsert(placeholder, storedKey);
      if (existing(List.of(placeholder.id())).isEmpty()) {
        return deleteWithKey(storedKey, " for update");
      }
      delete(List.of(placeholder.id()));
      return Optional.empty();
    }
    for (int attempt = 0; attempt < MAX_CANCEL_ATTEMPTS; attempt++) {
      if (insertUnlessDuplicate(placeholder, "", storedKey)) {
        delete(List.of(placeholder.id()));
        return Optional.empty();
      }
      Optional<Keyed> newer = deleteWithKey(storedKey, "");
      if (newer.isPresent()) {
        return newer;
      }
    }
    throw new ConcurrencyFailureException(
        "Cannot cancel a job of '%s' that is newer than this transaction. Repeat the transaction."
            .formatted(PlainText.of(queue)));
  }

  private static JobRow blank(String id, String queue) {
    JobOptions.Priority any = JobOptions.Priority.NORMAL;
    return new JobRow(id, queue, CANCELLED, any, 0, Optional.empty(), "", Bytes.EMPTY, Bytes.EMPTY);
  }

  private void upsert(JobRow row, String storedKey) {
    jdbc.update(
        latest + insert + " on duplicate key update attempts = attempts + 1",
        statement -> bind(statement, row, "", storedKey));
  }

  private Optional<Keyed> deleteWithKey(String storedKey, String lock) {
    // After a takeover since the read, the tombstone would go to the wrong owner.
    String delete = latest + "delete from " + table + " where id = ? and job_key = ? and owner = ?";
    for (Keyed row : withKey(storedKey, lock)) {
      if (jdbc.update(delete, row.id, storedKey, row.owner) > 0) {
        return Optional.of(row);
      }
    }
    return Optional.empty();
  }

  private List<Keyed> withKey(String storedKey, String suffix) {
    return jdbc.query(
        (suffix.isEmpty() ? "" : latest)
            + "select id, owner from "
            + table
            + " where job_key = ? and application = ?"
            + suffix,
        (row, n) -> new Keyed(row.getString(1), row.getString(2)),
        storedKey,
        application);
  }

  /** Returns false if the row is gone or has another owner. */
  boolean recordFailure(String id, String owner, int attempts, long retryMillis) {
    String sql = "update " + table + " set attempts = ?, due = ? where id = ? and owner = ?";
    return jdbc.update(sql, attempts, retryMillis, id, owner) > 0;
  }

  /** Makes a row a dead letter, which frees its key. */
  void bury(String id, String owner, int attempts, String channel, String reason) {
    jdbc.update(
        "update "
            + table
            + " set owner = ?, attempts = ?, channel = ?, reason = ?, due = ?, job_key = null"
            + " where id = ?",
        owner,
        attempts,
        channel,
        storable(reason),
        NEVER,
        id);
  }

  /** Records that a job has been moved to a queue, or that a dead letter has been retried. */
  void requeue(String id, String owner, int attempts, String queue, long dueMillis) {
    jdbc.update(
        "update "
            + table
            + " set owner = ?, attempts = ?, channel = null, reason = null, queue = ?, due = ?,"
            + " job_key = null where id = ?",
        owner,
        attempts,
        queue,
        dueMillis,
        id);
  }

  void delete(Collection<String> ids) {
    batch("delete from " + table + " where id = ?", ids, (row, id) -> row.setString(1, id));
  }

  void deleteAll() {
    jdbc.update("delete from " + table + " where application = ?", application);
  }

  /** Returns those of {@code ids} that have a row. */
  Set<String> existing(Collection<String> ids) {
    return new HashSet<>(byId("id", ids, "", (row, n) -> row.getString(1)));
  }

  /** Returns those of {@code ids} whose row has this owner. */
  Set<String> owned(Collection<String> ids, String owner) {
    Set<String> owned = new HashSet<>();
    byId(
        "id, owner",
        ids,
        "",
        (row, n) -> owner.equals(row.getString(2)) && owned.add(row.getString(1)));
    return owned;
  }

  /** Locks the rows that no running job has locked, and returns their ids. */
  Set<String> lock(Collection<String> ids) {
    return new HashSet<>(byId("id", ids, " for update skip locked", (row, n) -> row.getString(1)));
  }

  List<JobRow> load(Collection<String> ids) {
    return byId(
        "id, queue, due, priority, attempts, channel, reason, headers, payload",
        ids,
        " order by due, id",
        (row, n) ->
            new JobRow(
                row.getString(1),
                row.getString(2),
                row.getLong(3),
                JobOptions.Priority.valueOf(row.getString(4)),
                row.getInt(5),
                Optional.ofNullable(row.getString(6)),
                Objects.toString(row.getString(7), ""),
                Bytes.wrap(row.getBytes(8)),
                Bytes.wrap(row.getBytes(9))));
  }

  private <T> List<T> byId(
      String columns, Collection<String> ids, String suffix, RowMapper<T> mapper) {
    return ids.isEmpty()
        ? List.of()
        : jdbc.query(
            "select " + columns + " from " + byPrimaryKey + " where " + in(ids) + suffix,
            mapper,
            ids.toArray());
  }

  static String in(Collection<String> ids) {
    return "id in (" + String.join(", ", Collections.nCopies(ids.size(), "?")) + ")";
  }

  /** Returns the owner's next rows after {@code last} that are due until {@code untilMillis}. */
  List<Ref> page(String queue, String owner, Optional<Ref> last, long untilMillis) {
    return page(queue, owner, last, untilMillis, "");
  }

  /** Gives the next rows of {@code from} to {@code to}, except those that a job has locked. */
  List<Ref> takeOver(String queue, String from, Optional<Ref> last, String to) {
    List<Ref> rows = page(queue, from, last, NEVER, " for update skip locked");
    List<String> ids = rows.stream().map(Ref::id).toList();
    if (!ids.isEmpty()) {
      jdbc.update(
          "update " + byPrimaryKey + " set owner = ? where " + in(ids),
          Stream.concat(Stream.of(to), ids.stream()).toArray());
    }
    return rows;
  }

  private List<Ref> page(
      String queue, String owner, Optional<Ref> last, long untilMillis, String suffix) {
    long due = last.map(Ref::dueMillis).orElse(Long.MIN_VALUE);
    return jdbc.query(
        ("select id, due, channel, octet_length(payload) + octet_length(headers) from %s"
                + " where application = ? and queue = ? and owner = ? and %s and due <= ?"
                + " order by due, id limit %s%s")
            .formatted(table, dialect.after(), PAGE, suffix),
        (row, n) -> ref(queue, row),
        application,
        queue,
        owner,
        due,
        due,
        last.map(Ref::id).orElse(""),
        untilMillis);
  }

  private static Ref ref(String queue, ResultSet row) throws SQLException {
    Destination destination = JobRow.destination(queue, Optional.ofNullable(row.getString(3)));
    return new Ref(row.getString(1), row.getLong(2), destination, row.getLong(4));
  }

  /**
   * Returns the other owners that have rows of a queue. It probes the index between the known
   * owners, so its cost does not depend on how many rows those have.
   */
  Set<String> ownersExcept(String queue, Set<String> known) {
    String probe =
        "(select owner from "
            + table
            + " where application = ? and queue = ? and owner > ? and owner < ?"
            + " order by owner limit 1)";
    SortedSet<String> bounds = new TreeSet<>(known);
    bounds.add("g"); // after all hexadecimal ids
    Set<String> others = new TreeSet<>();
    while (true) {
      List<Object> arguments = new ArrayList<>();
      String low = "";
      for (String high : bounds) {
        arguments.addAll(List.of(application, queue, low, high));
        low = high;
      }
      String sql = String.join(" union all ", Collections.nCopies(bounds.size(), probe));
      List<String> found = jdbc.queryForList(sql, String.class, arguments.toArray());
      if (!others.addAll(found)) {
        return others;
      }
      bounds.addAll(found);
    }
  }

  /**
   * Analyzes the table in PostgreSQL once it has outgrown its statistics. Connections keep the
   * table scans that they planned while it was almost empty, and the autovacuum comes a minute
   * later.
   */
  void replanIfGrown() {
    String grown =
        "select pg_relation_size(oid) / 8192 > 4 * relpages + 8 from pg_class where oid = ?::regclass";
    if (dialect == Dialect.POSTGRESQL && jdbc.queryForObject(grown, Boolean.class, table)) {
      jdbc.execute("analyze (skip_locked) " + table + " (id, application, queue, owner, due)");
    }
  }

  /** Returns the queues that have rows, with one probe of the index for each. */
  List<String> queues() {
    String sql =
        "select queue from "
            + table
            + " where application = ? and queue > ? order by queue limit 1";
    return distinct(last -> jdbc.queryForList(sql, String.class, application, last));
  }

  private static List<String> distinct(Function<String, List<String>> firstAfter) {
    List<String> names = new ArrayList<>();
    List<String> next = firstAfter.apply("");
    while (!next.isEmpty()) {
      names.addAll(next);
      next = firstAfter.apply(next.get(0));
    }
    return names;
  }

  /** Returns the id of the owner's job that has been due for the longest time. */
  Optional<String> firstDue(String queue, String owner, long nowMillis) {
    String sql =
        "select id from "
            + table
            + " where application = ? and queue = ? and owner = ? and due > ? and due <= ?"
            + " order by due, id limit 1";
    return jdbc
        .queryForList(sql, String.class, application, queue, owner, CANCELLED, nowMillis)
        .stream()
        .findFirst();
  }

  /** Returns the other applications that have rows. */
  List<String> otherApplications() {
    String sql =
        "select application from " + table + " where application > ? order by application limit 1";
    List<String> names = distinct(last -> jdbc.queryForList(sql, String.class, last));
    names.remove(application);
    return names;
  }

  /** Moves an owner's rows from the application's former name to its present one. */
  void rename(String formerApplication, String owner) {
    String clashes =
        ("select a.id from %1$s a join %1$s b on a.job_key = b.job_key"
                + " where a.application = ? and a.owner = ? and b.application = ?")
            .formatted(table);
    jdbc.queryForList(clashes, String.class, formerApplication, owner, application)
        .forEach(id -> setKey(id, null));
    String sql = "update " + table + " set application = ? where application = ? and owner = ?";
    jdbc.update(sql, application, formerApplication, owner);
  }
}
