package io.levee.spring.store;

import io.levee.store.Bytes;
import io.levee.store.MessageStore;
import io.levee.store.QueueDelivery;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import java.util.List;
import java.util.Optional;

/**
 * Gives a row to a job that never had one: from 1.2.0, an import or the store's API. The row's id
 * is derived from the message, and {@code levee_adopted} keeps it. So neither a crash nor a copy of
 * the directory gives the job a second row.
 */
final class Adoption {

  private final MessageStore store;
  private final Database database;
  private final JobTable table;
  private final Membership membership;
  private final LocalCopies copies;
  private final Audit audit;

  Adoption(
      MessageStore store,
      Database database,
      JobTable table,
      Membership membership,
      LocalCopies copies,
      Audit audit) {
    this.store = store;
    this.database = database;
    this.table = table;
    this.membership = membership;
    this.copies = copies;
    this.audit = audit;
  }

  /** Returns false if the message was replaced by the copy of a new row, at its queue's end. */
  boolean adopt(QueueDelivery delivery) {
    StoredMessage message = delivery.message();
    StoreTransaction transaction = store.begin();
    transaction.useReserve();
    Optional<String> known = JobIds.of(message);
    if (known.isPresent()
        && database.transact(
            () ->
                !table.existing(List.of(known.get())).isEmpty()
                    && audit.relocate(known.get(), delivery.queue()))) {
      copies.mark(transaction, known.get(), delivery.queue());
      LocalCopies.commit(transaction);
      return true;
    }
    Bytes body = delivery.readBody();
    String source = delivery.queue() + " " + message.position() + " " + body.hashCode();
    JobRow row =
        new JobRow(
            JobIds.derive(source, message.storedAtMillis()),
            delivery.queue().name(),
            message.storedAtMillis(),
            JobOptions.Priority.NORMAL,
            message.redeliveries(),
            Optional.empty(),
            "",
            message.header(),
            body);
    String receipts = database.table("levee_adopted");
    database.run(
        () -> {
          String find = "select id from " + receipts + " where id = ?";
          if (database.jdbc().queryForList(find, String.class, row.id()).isEmpty()) {
            String insert = "insert into " + receipts + " (id, adopted_at) values (?, ?)";
            database.jdbc().update(insert, row.id(), System.currentTimeMillis());
            table.insertAll(List.of(row), membership.owner());
          }
        });
    transaction.acknowledge(delivery);
    copies.put(transaction, row);
    LocalCopies.commit(transaction);
    return false;
  }
}
