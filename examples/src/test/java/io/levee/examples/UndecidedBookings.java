package io.levee.examples;

import io.levee.dtx.narayana.NamedResource;
import io.levee.narayana.Narayana;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.nio.file.Path;
import java.sql.Connection;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** A process that dies with two bookings prepared, each in a transaction that nobody decided. */
final class UndecidedBookings {

  private UndecidedBookings() {}

  /** The directory. */
  public static void main(String[] args) throws Exception {
    Path directory = Path.of(args[0]);
    XADataSource database = BookOrders.database(directory);
    Bookings.createTable(database);
    TransactionManager manager =
        Narayana.builder(directory.resolve("transactions"), BookOrders.NODE)
            .start()
            .transactionManager();
    XAConnection first = database.getXAConnection();
    XAConnection second = database.getXAConnection();
    prepare(manager, first, 1);
    prepare(manager, second, 2);
    Runtime.getRuntime().halt(HaltedBookOrders.HALTED);
  }

  private static void prepare(TransactionManager manager, XAConnection bookings, long order)
      throws Exception {
    Connection sql = bookings.getConnection();
    manager.begin();
    Transaction transaction = manager.getTransaction();
    XAResource resource = new PreparedAtItsEnd(bookings.getXAResource());
    transaction.enlistResource(resource);
    Bookings.add(sql, order, "never decided");
    transaction.delistResource(resource, XAResource.TMSUCCESS);
    manager.suspend();
  }

  private static final class PreparedAtItsEnd extends NamedResource {

    PreparedAtItsEnd(XAResource resource) {
      super("bookings", resource);
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
      super.end(xid, flags);
      prepare(xid);
    }
  }
}
