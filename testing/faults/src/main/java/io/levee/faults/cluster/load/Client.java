package io.levee.faults.cluster.load;

import io.levee.faults.harness.Run;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.RedeliveryPolicy;
import org.apache.activemq.util.ServiceSupport;

/** A thread with one JMS connection, which it keeps through all faults. */
public class Client {

  /** What a client does, on its thread. */
  public interface Work {
    void run(Connection started) throws JMSException, InterruptedException;
  }

  final String name;
  private final ActiveMQConnection connection;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  public Client(String name, String url) throws JMSException {
    this.name = name;
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(url);
    factory.setWatchTopicAdvisories(false);
    // A message must not be dead-lettered because several faults in a row hit its transaction.
    if (!url.contains("maximumRedeliveries")) {
      factory
          .getRedeliveryPolicy()
          .setMaximumRedeliveries(RedeliveryPolicy.NO_MAXIMUM_REDELIVERIES);
    }
    this.connection = (ActiveMQConnection) factory.createConnection();
  }

  /** Returns at once. The connection closes after {@code work}. */
  public final Client start(Work work) {
    Thread.ofPlatform().daemon().name("client-" + name).start(() -> connectAndRun(work));
    return this;
  }

  private void connectAndRun(Work work) {
    try {
      connection.setClientID(name);
      connection.start();
      work.run(connection);
      connection.close();
      ended.complete(null);
    } catch (JMSException | InterruptedException | RuntimeException | OutOfMemoryError e) {
      ended.completeExceptionally(e);
    }
  }

  /** Commits, and tells a lost reply from a rollback. */
  public static Event commit(Session session) throws JMSException {
    try {
      session.commit();
      return Event.COMMITTED;
    } catch (TransactionRolledBackException e) {
      // The failover transport uses this exception for both. Only the text differs.
      return e.getMessage().contains("in doubt") ? Event.UNKNOWN : Event.ROLLED_BACK;
    }
  }

  final boolean isDone() {
    return ended.isDone();
  }

  /** Waits for its end. Throws if it has failed. */
  public final void join() throws InterruptedException, ExecutionException {
    try {
      ended.handle((nothing, error) -> true).get(Run.LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw Finding.STALLED.failure("Client " + name + " does not finish", e);
    }
    requireNoError();
  }

  public final void requireNoError() {
    try {
      ended.getNow(null);
    } catch (CompletionException e) {
      throw e.getCause() instanceof Finding.Failure found
          ? found
          : Finding.FAILED.failure("Client " + name, e.getCause());
    }
  }

  /** Drops the connection. A regular close would wait for a broker. */
  public final void abort() {
    ServiceSupport.dispose(connection.getTransport());
  }
}
