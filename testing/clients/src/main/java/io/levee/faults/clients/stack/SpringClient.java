package io.levee.faults.clients.stack;

import io.levee.faults.clients.model.Payload;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.MessageListener;
import jakarta.transaction.TransactionManager;
import java.util.ArrayList;
import java.util.List;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.transaction.jta.JtaTransactionManager;

/** Spring's listener container and {@code JmsTemplate} on one connection factory. */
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

  /** Receives each order and sends its result in a local transaction. */
  static Client local(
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
