package io.levee.spring.store;

import io.levee.store.MessageStore;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** The parts that exist once the database has been reached. */
record Rows(
    MessageStore store,
    ApplicationDatabase database,
    JobRowTable table,
    Claims claims,
    Membership membership,
    LocalCopies copies,
    Audit audit,
    Adoption adoption,
    Reconciler reconciler,
    JobIds ids) {

  static Rows of(
      MessageStore store,
      ApplicationDatabase database,
      String application,
      Duration takeoverAfter,
      Supplier<Set<String>> listened,
      Supplier<List<String>> declared) {
    JobRowTable table = new JobRowTable(database, application);
    Membership membership =
        new Membership(store, database, table, application, takeoverAfter, declared);
    LocalCopies copies = new LocalCopies(store, membership::owner);
    Audit audit = new Audit(store, database, table, membership, copies);
    Adoption adoption = new Adoption(store, database, table, membership, copies, audit);
    return new Rows(
        store,
        database,
        table,
        new Claims(database, table),
        membership,
        copies,
        audit,
        adoption,
        new Reconciler(store, database, table, membership, copies, audit, adoption, listened),
        new JobIds());
  }

  String owner() {
    return membership.owner();
  }
}
