package io.levee.faults.clients.stack;

import io.levee.faults.clients.model.Stack;
import io.levee.faults.xa.RecoveryResources;
import io.levee.narayana.Narayana;
import jakarta.transaction.TransactionManager;
import java.nio.file.Path;
import javax.transaction.xa.XAResource;

/** Opens the stacks of one process, which share its transaction managers. Thread-safe. */
public final class Stacks {

  private final BrokerUrls brokers;
  private final Path directory;

  private Narayana narayana;

  /** {@code directory} receives the transaction logs. Its name is the managers' node identifier. */
  public Stacks(BrokerUrls brokers, Path directory) {
    this.brokers = brokers;
    this.directory = directory;
  }

  /** Connects the stack of the application's lane, and starts its consumers. */
  public Client open(Application application) throws Exception {
    Stack stack = application.lane().stack();
    return switch (stack) {
      case RA_10, RA_30 -> ResourceAdapterClient.inbound(application, brokers, narayana(stack));
      case RA_OUTBOUND -> ResourceAdapterClient.outbound(application, brokers, narayana(stack));
      case SPRING_CACHING -> SpringClient.caching(application, brokers);
      case SPRING_POOLED -> SpringClient.pooled(application, brokers);
      case SPRING_XA, SPRING_XA_NAMED ->
          SpringClient.pooledXa(application, brokers, narayana(stack));
      case QPID -> new QpidClient(application, brokers);
      case ATOMIKOS -> Atomikos.open(application, brokers, directory);
      case CAMEL -> new CamelClient(application, brokers);
      case STOMP -> new StompClient(application, brokers);
      case MQTT -> new PahoClient(application, brokers);
      case CLIENT_5_15, CLIENT_5_18 -> JavaxClient.local(application, brokers);
      case CLIENT_5_15_XA, CLIENT_5_18_XA -> JavaxClient.xa(application, brokers, narayana(stack));
    };
  }

  private synchronized TransactionManager narayana(Stack stack) throws Exception {
    if (narayana == null) {
      XAResource recovery =
          stack.clientVersion().equals(Stack.CURRENT_CLIENT)
              ? ResourceAdapterClient.recoveryResource(brokers)
              : JavaxClient.recoveryResource(brokers);
      narayana =
          Narayana.builder(directory.resolve("narayana"), directory.getFileName().toString())
              .recoverWith(RecoveryResources.of(recovery))
              .start();
    }
    return narayana.transactionManager();
  }
}
