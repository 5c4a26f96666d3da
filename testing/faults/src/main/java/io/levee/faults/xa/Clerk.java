package io.levee.faults.xa;

import io.levee.faults.xa.Deal.Ending;
import io.levee.faults.xa.Ledger.Word;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import javax.transaction.xa.XAResource;

/**
 * One thread of the process that works: takes an order, notes it in the database and sends a
 * booking, in one distributed transaction, until no order is left.
 */
final class Clerk implements Runnable {

  private final long seed;
  private final SplittableRandom random;
  private final Messages.Desk messages;
  private final Database.Desk database;
  private final Ledger ledger;
  private final TransactionManager transactions = Coordinator.transactions();
  private final Map<Long, Integer> attempts = new HashMap<>();

  Clerk(long seed, int number, Messages.Desk messages, Database.Desk database, Ledger ledger) {
    this.seed = seed;
    this.random = new SplittableRandom(seed + number);
    this.messages = messages;
    this.database = database;
    this.ledger = ledger;
  }

  /** Whatever does not go as it must ends the process: the round is then a failed one. */
  @Override
  public void run() {
    try {
      while (deal()) {
        // the next one
      }
    } catch (Exception e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  private boolean deal() throws Exception {
    transactions.begin();
    Transaction transaction = transactions.getTransaction();
    boolean databaseFirst = random.nextBoolean();
    transaction.enlistResource(databaseFirst ? database.resource() : messages.resource());
    transaction.enlistResource(databaseFirst ? messages.resource() : database.resource());
    OptionalLong order = messages.takeOrder();
    if (order.isEmpty()) {
      transactions.rollback();
      return false;
    }
    Deal deal =
        Deal.of(seed, order.getAsLong(), attempts.merge(order.getAsLong(), 1, Integer::sum));
    ledger.note(Word.BEGUN, deal.order());
    messages.book(new Body(deal.order(), deal.bytes()));
    database.insert(new Database.Row(deal.order(), deal.bytes()));
    ledger.note(end(deal.ending()), deal.order());
    return true;
  }

  private Word end(Ending ending) throws Exception {
    switch (ending) {
      case COMMIT -> {
        transactions.commit();
        return Word.COMMITTED;
      }
      case ROLLBACK -> transactions.rollback();
      case REFUSED -> {
        XAResource refusal = StubResource.refusing();
        transactions.getTransaction().enlistResource(refusal);
        try {
          transactions.commit();
          throw new IllegalStateException("committed although one resource voted to roll back");
        } catch (RollbackException expected) {
          // as it must be
        }
      }
    }
    messages.rolledBack();
    return Word.ROLLED_BACK;
  }
}
