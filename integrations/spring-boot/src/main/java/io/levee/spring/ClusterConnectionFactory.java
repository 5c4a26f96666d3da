package io.levee.spring;

import javax.naming.NamingException;
import javax.naming.Reference;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.management.JMSStatsImpl;
import org.apache.activemq.transport.Transport;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.util.ReflectionUtils;

/** Creates {@link ClusterConnection}s. A subclass, so that casts to ActiveMQ's types still work. */
@SuppressWarnings("serial") // writeReplace serializes a stock factory
final class ClusterConnectionFactory extends ActiveMQConnectionFactory {

  private static final long serialVersionUID = 1;

  /** Newer than the oldest supported ActiveMQ, and passed on only by the overridden method. */
  private static final String STRICT_COMPLIANCE = "strictCompliance";

  private final transient ClusterConnections connections;

  private ClusterConnectionFactory(ClusterConnections connections) {
    this.connections = connections;
  }

  static ClusterConnectionFactory copyOf(
      ActiveMQConnectionFactory original, ClusterConnections connections) {
    ClusterConnectionFactory copy = new ClusterConnectionFactory(connections);
    ReflectionUtils.shallowCopyFieldState(original, copy);
    return copy;
  }

  /** A serialized or bound copy is a stock factory, because it does not belong to the context. */
  private Object writeReplace() {
    return stock();
  }

  @Override
  public Reference getReference() throws NamingException {
    return stock().getReference();
  }

  private ActiveMQConnectionFactory stock() {
    ActiveMQConnectionFactory stock = new ActiveMQConnectionFactory();
    stock.setProperties(getProperties());
    return stock;
  }

  @Override
  protected ActiveMQConnection createActiveMQConnection(Transport transport, JMSStatsImpl stats)
      throws Exception {
    ClusterConnection connection =
        new ClusterConnection(
            transport, getClientIdGenerator(), getConnectionIdGenerator(), stats, connections);
    BeanWrapper settings = PropertyAccessorFactory.forBeanPropertyAccess(this);
    if (settings.isReadableProperty(STRICT_COMPLIANCE)) {
      PropertyAccessorFactory.forBeanPropertyAccess(connection)
          .setPropertyValue(STRICT_COMPLIANCE, settings.getPropertyValue(STRICT_COMPLIANCE));
    }
    connections.add(connection);
    return connection;
  }
}
