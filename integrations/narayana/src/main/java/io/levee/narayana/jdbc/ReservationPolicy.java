package io.levee.narayana.jdbc;

/**
 * Decides whether transactions wait at a database's limit when they begin, as under Spring's local
 * managers. A thread that waits at its first statement may hold the lock of Hibernate's id
 * generator, which the threads with connections need. But a reservation also delays transactions
 * that never use the database, so by default only a borrow by Hibernate turns it on.
 */
public final class ReservationPolicy {

  private static final boolean HAS_HIBERNATE =
      ReservationPolicy.class.getClassLoader().getResource("org/hibernate/Session.class") != null;

  /** Leaves room for data source proxies, and bounds the cost for other callers. */
  private static final int MAX_FRAMES = 32;

  private volatile Boolean configured; // null to follow usedByHibernate
  private volatile boolean usedByHibernate;

  ReservationPolicy() {}

  public void configure(boolean reserve) {
    configured = reserve;
  }

  public boolean reservesAtBegin() {
    return configured == null ? usedByHibernate : configured;
  }

  /** Hibernate reads the database's metadata when it starts, before its first transaction. */
  void noteBorrower() {
    if (HAS_HIBERNATE && configured == null && !usedByHibernate && isCalledByHibernate()) {
      usedByHibernate = true;
    }
  }

  private static boolean isCalledByHibernate() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .limit(MAX_FRAMES)
                .anyMatch(frame -> frame.getClassName().startsWith("org.hibernate.engine.jdbc.")));
  }

  /** Returns what to append to an error at the limit. */
  String advice() {
    return configured == null && usedByHibernate
        ? " Hibernate uses this database, so every transaction counts from its begin, also without"
            + " SQL. Narayana.Builder.reserveAtBegin(database, false) turns that off."
        : "";
  }
}
