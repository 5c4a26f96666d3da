package io.levee.faults.cluster.exactlyonce.worker;

import io.levee.narayana.Narayana;
import java.lang.reflect.UndeclaredThrowableException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Transactions through Spring's {@link JtaTransactionManager}, on top of Narayana. */
final class SpringDemarcation implements Demarcation {

  private final JtaTransactionManager manager;

  SpringDemarcation(Narayana narayana) {
    manager = new JtaTransactionManager(narayana.transactionManager());
    manager.afterPropertiesSet();
  }

  @Override
  public void transact(int timeoutSeconds, Narayana.Work work) {
    TransactionTemplate template = new TransactionTemplate(manager);
    template.setTimeout(timeoutSeconds);
    template.executeWithoutResult(
        status -> {
          try {
            work.run();
          } catch (Exception e) {
            throw new UndeclaredThrowableException(e);
          }
        });
  }

  @Override
  public boolean meansRollback(Exception error) {
    return error instanceof UnexpectedRollbackException;
  }
}
