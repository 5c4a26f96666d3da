package io.levee.faults.clients.stack;

import io.levee.dtx.narayana.NamedConnectionFactory;
import io.levee.faults.clients.model.Stack;
import jakarta.jms.XAConnectionFactory;
import jakarta.transaction.TransactionManager;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.messaginghub.pooled.jms.JmsPoolConnectionFactory;
import org.messaginghub.pooled.jms.JmsPoolXAConnectionFactory;
import org.springframework.jms.connection.CachingConnectionFactory;

/** The connection factories below a {@link SpringClient}. Each has one connection by default. */
final class SpringFactories {

  private SpringFactories() {}

  static Client caching(Application application, BrokerUrls brokers) {
    CachingConnectionFactory factory =
        new CachingConnectionFactory(new ActiveMQConnectionFactory(brokers.openWire()));
    // As in Spring Boot. A cached consumer that the container has dropped keeps its messages.
    factory.setCacheConsumers(false);
    return SpringClient.local(application, factory, 1, factory::destroy);
  }

  static Client pooled(Application application, BrokerUrls brokers) {
    JmsPoolConnectionFactory pool = new JmsPoolConnectionFactory();
    pool.setConnectionFactory(new ActiveMQConnectionFactory(brokers.openWire()));
    // A container's recovery closes the pooled sessions that its other threads are using.
    // ActiveMQ's
    // client can then lose a consumer's close. The manual therefore says one consumer per
    // container.
    return SpringClient.local(application, pool, application.lane().stack().sessions(), pool::stop);
  }

  static Client pooledXa(Application application, BrokerUrls brokers, TransactionManager manager) {
    JmsPoolXAConnectionFactory pool = new JmsPoolXAConnectionFactory();
    XAConnectionFactory factory = new ActiveMQXAConnectionFactory(brokers.openWireWithPlainSends());
    // All other stacks are free of Levee's client code.
    boolean named = application.lane().stack() == Stack.SPRING_XA_NAMED;
    pool.setConnectionFactory(named ? new NamedConnectionFactory("broker", factory) : factory);
    pool.setTransactionManager(manager);
    return SpringClient.xa(application, pool, manager, pool::stop);
  }
}
