package io.levee.faults.clients.stack;

import io.levee.dtx.narayana.NamedConnectionFactory;
import io.levee.faults.clients.model.Payload;
import io.levee.faults.clients.model.Stack;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.MessageListener;
import jakarta.jms.XAConnectionFactory;
import jakarta.transaction.TransactionManager;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.messaginghub.pooled.jms.JmsPoolConnectionFactory;
import org.messaginghub.pooled.jms.JmsPoolXAConnectionFactory;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.transaction.jta.JtaTransactionManager;

/** Spring's listener container and {@code JmsTemplate} on a factory with one connection. */
final class SpringClient implements Client {

  private final List<DefaultMessageListenerContainer> containers = new ArrayList<>();
  private final Sender plain;
  private final Runnable closeFactory;

  private SpringClient(
      Application application, ConnectionFactory factory, int count, Runnable closeFactory) {
    this.closeFactory = closeFactory;
    plain = templates(factory, false);
    for (int i = 0; i < count; i++) {
      DefaultMessageListenerContainer container = new DefaultMessageListenerContainer();
      container.setConnectionFactory(factory);
      container.setDestinationName(application.lane().orders().name());
      container.setConcurrentConsumers(application.lane().stack().sessions() / count);
      container.setErrorHandler(application::failed);
      containers.add(container);
    }
  }

  static Client caching(Application application, BrokerUrls brokers) {
    var factory = new CachingConnectionFactory(new ActiveMQConnectionFactory(brokers.openWire()));
    // As in Spring Boot. A cached consumer that the container has dropped keeps its messages.
    factory.setCacheConsumers(false);
    return local(application, factory, 1, factory::destroy);
  }

  static Client pooled(Application application, BrokerUrls brokers) {
    JmsPoolConnectionFactory pool = new JmsPoolConnectionFactory();
    pool.setConnectionFactory(new ActiveMQConnectionFactory(brokers.openWire()));
    // A container's recovery closes the pooled sessions of its other threads. ActiveMQ's client
    // can then lose a consumer's close, so the manual says one consumer per container.
    return local(application, pool, application.lane().stack().sessions(), pool::stop);
  }

  static Client pooledXa(Application application, BrokerUrls brokers, TransactionManager manager) {
    JmsPoolXAConnectionFactory pool = new JmsPoolXAConnectionFactory();
    XAConnectionFactory factory = new ActiveMQXAConnectionFactory(brokers.openWireWithPlainSends());
    // All other stacks are free of Levee's client code.
    boolean named = application.lane().stack() == Stack.SPRING_XA_NAMED;
    pool.setConnectionFactory(named ? new NamedConnectionFactory("broker", factory) : factory);
    pool.setTransactionManager(manager);
    return xa(application, pool, manager, pool::stop);
  }

  /** Receives each order and sends its result in a local transaction. */
  private static Client local(
      Application application, ConnectionFactory factory, int containers, Runnable closeFactory) {
    SpringClient client = new SpringClient(application, factory, containers, closeFactory);
    Sender results = templates(factory, true);
    client.containers.forEach(container -> container.setSessionTransacted(true));
    return client.start(order -> application.handle(JmsMessages.text(order), results));
  }

  /** The factory must enlist its sessions with {@code manager}, and also allow plain sends. */
  static Client xa(
      Application application,
      ConnectionFactory factory,
      TransactionManager manager,
      Runnable closeFactory) {
    SpringClient client = new SpringClient(application, factory, 1, closeFactory);
    Sender results = client.plain;
    JtaTransactionManager jta = new JtaTransactionManager(manager);
    jta.afterPropertiesSet();
    client.containers.forEach(container -> container.setTransactionManager(jta));
    return client.start(order -> application.handleInXa(JmsMessages.text(order), manager, results));
  }

  private Client start(MessageListener listener) {
    for (DefaultMessageListenerContainer container : containers) {
      container.setMessageListener(listener);
      container.afterPropertiesSet();
      container.start();
    }
    return this;
  }

  private static Sender templates(ConnectionFactory factory, boolean transacted) {
    JmsTemplate queues = new JmsTemplate(factory);
    JmsTemplate topics = new JmsTemplate(factory);
    queues.setSessionTransacted(transacted);
    topics.setSessionTransacted(transacted);
    topics.setPubSubDomain(true);
    return payload ->
        (payload.address().topic() ? topics : queues)
            .convertAndSend(payload.address().name(), payload.toString());
  }

  @Override
  public void send(Payload payload) throws Exception {
    plain.send(payload);
  }

  @Override
  public void close() {
    containers.forEach(DefaultMessageListenerContainer::shutdown);
    closeFactory.run();
  }
}
