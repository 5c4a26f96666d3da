package io.levee.narayana;

import com.arjuna.ats.jta.common.jtaPropertyManager;
import io.levee.narayana.JmsUses.Use;
import jakarta.transaction.Synchronization;
import java.util.List;
import java.util.Set;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Commits the locally transacted JMS sessions in which a job has sent, just before the job. Spring
 * commits them afterwards, when a crash or a failure would lose their sends. This order can only
 * repeat them. It would lose what a failed job has received, so a session that receives is left to
 * Spring.
 */
final class EarlyJmsCommit implements TransactionSynchronization {

  /** By name, because spring-jms is not a dependency and the class is private. */
  private static final String JMS_SYNCHRONIZATION =
      "org.springframework.jms.connection.ConnectionFactoryUtils$JmsResourceSynchronization";

  private final NodeTransaction transaction;

  EarlyJmsCommit(NodeTransaction transaction) {
    this.transaction = transaction;
  }

  /** The last interposed synchronization follows JPA's flush, whose entity listeners may send. */
  @Override
  public void beforeCommit(boolean readOnly) {
    if (transaction.isActiveOnThisThread()) {
      jtaPropertyManager
          .getJTAEnvironmentBean()
          .getTransactionSynchronizationRegistry()
          .registerInterposedSynchronization(new Sessions());
    }
  }

  private static final class Sessions implements Synchronization {

    /** An exception rolls the job back. Spring's later commit finds nothing left to send. */
    @Override
    public void beforeCompletion() {
      List<TransactionSynchronization> senders =
          TransactionSynchronizationManager.getSynchronizations().stream()
              .filter(each -> each.getClass().getName().equals(JMS_SYNCHRONIZATION))
              .filter(each -> uses(each).contains(Use.SEND))
              .toList();
      if (senders.stream().anyMatch(each -> uses(each).contains(Use.RECEIVE))) {
        throw new IllegalStateException(
            "The job has sent in a transacted JMS session that it has also used to receive, or in a"
                + " SessionCallback. Either order of the commits could lose a message. Send with a"
                + " JmsTemplate that has a ConnectionFactory of its own.");
      }
      senders.forEach(TransactionSynchronization::afterCommit);
    }

    private static Set<Use> uses(TransactionSynchronization session) {
      DirectFieldAccessor fields = new DirectFieldAccessor(session);
      return Boolean.TRUE.equals(fields.getPropertyValue("transacted"))
          ? JmsUses.of(fields.getPropertyValue("resourceHolder"))
          : Set.of();
    }

    @Override
    public void afterCompletion(int status) {}
  }
}
