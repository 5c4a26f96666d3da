package io.levee.faults.cluster.load;

import io.levee.system.ClusterFailure;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.RedeliveryPolicy;
import org.apache.activemq.util.ServiceSupport;

/** A thread with one JMS connection, which it keeps through all faults. */
abstract class Client {

  private final String name;
  private final ActiveMQConnection connection;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final AtomicLong confirmations = new AtomicLong();

  Client(String name, String url) throws JMSException {
    this.name = name;
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(url);
    factory.setWatchTopicAdvisories(false);
    // A message must not be dead-lettered because several faults in a row hit its transaction.
    factory.getRedeliveryPolicy().setMaximumRedeliveries(RedeliveryPolicy.NO_MAXIMUM_REDELIVERIES);
    this.connection = (ActiveMQConnection) factory.createConnection();
  }

  /** Does the client's work, on its thread. */
  abstract void run(Connection started) throws JMSException, InterruptedException;

  final void start() {
    Thread thread = new Thread(this::connectAndRun, "client-" + name);
    thread.setDaemon(true);
    thread.start();
  }

  private void connectAndRun() {
    try {
      connection.setClientID(name);
      connection.start();
      run(connection);
      connection.close();
      ended.complete(null);
    } catch (JMSException | InterruptedException | RuntimeException e) {
      ended.completeExceptionally(e);
    }
  }

  /** Commits, and tells a lost reply from a rollback. */
  final Outcome commit(Session session) throws JMSException {
    try {
      session.commit();
      return confirmed();
    } catch (TransactionRolledBackException e) {
      // The failover transport uses this exception for both. Only the text differs.
      return e.getMessage().contains("in doubt") ? Outcome.IN_DOUBT : Outcome.ROLLED_BACK;
    }
  }

  final Outcome confirmed() {
    confirmations.incrementAndGet();
    return Outcome.CONFIRMED;
  }

  final long confirmations() {
    return confirmations.get();
  }

  /** Returns whether the client has finished. Throws if an error has ended it. */
  final boolean hasEnded() {
    boolean done = isDone();
    requireNoError();
    return done;
  }

  final boolean isDone() {
    return ended.isDone();
  }

  final void requireNoError() {
    try {
      ended.getNow(null);
    } catch (CompletionException e) {
      throw new ClusterFailure("Client " + name + " failed: " + e.getCause(), e.getCause());
    }
  }

  /** Drops the connection. A regular close would wait for a broker. */
  final void abort() {
    ServiceSupport.dispose(connection.getTransport());
  }

  final String name() {
    return name;
  }

  @Override
  public final String toString() {
    return name;
  }
}
