package io.levee.dtx.narayana;

import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import jakarta.jms.XAConnectionFactory;
import jakarta.jms.XAJMSContext;
import java.util.Objects;

/**
 * Wraps ActiveMQ's {@code XAConnectionFactory}, and closes the gaps of its client that no broker
 * can see. Use it directly, or give it to a connection pool. Each XA session and XA context:
 *
 * <ul>
 *   <li>has a {@link NamedResource} with this factory's name as its {@code XAResource};
 *   <li>rejects a send while it is not enlisted, as after a transaction timeout. ActiveMQ's client
 *       alone can deliver such a message outside the transaction. A session with {@code
 *       jms.xaAckMode} rejects only the sends of a thread whose transaction has timed out. The end
 *       of a branch waits up to a second for a send that is in progress;
 *   <li>rolls back a branch that a failover has interrupted, where Narayana would not. Its
 *       consumers would otherwise stop acknowledging, or never close;
 *   <li>rolls back a branch if the connection fails over after resuming it, or after joining it
 *       with a second session. ActiveMQ's client replays such a branch without its first part.
 * </ul>
 *
 * <p>The connections, sessions and producers implement only the JMS interfaces. They cannot be cast
 * to ActiveMQ's classes, or serve a connection consumer. This class needs {@code jakarta.jms-api},
 * and is thread-safe.
 */
public final class NamedConnectionFactory implements XAConnectionFactory {

  private final String name;
  private final XAConnectionFactory factory;

  /**
   * Wraps {@code factory} under {@code name}.
   *
   * @param name the broker's name in the transaction log; see {@link NamedResource}
   * @throws IllegalArgumentException if the name is blank
   */
  public NamedConnectionFactory(String name, XAConnectionFactory factory) {
    if (name.isBlank()) {
      throw new IllegalArgumentException(
          "The broker's name is blank. Use the name under which it is registered for recovery.");
    }
    this.name = name;
    this.factory = Objects.requireNonNull(factory, "factory");
  }

  @Override
  public XAConnection createXAConnection() throws JMSException {
    return JmsProxy.of(name, factory.createXAConnection());
  }

  @Override
  public XAConnection createXAConnection(String userName, String password) throws JMSException {
    return JmsProxy.of(name, factory.createXAConnection(userName, password));
  }

  @Override
  public XAJMSContext createXAContext() {
    return JmsProxy.of(name, factory.createXAContext());
  }

  @Override
  public XAJMSContext createXAContext(String userName, String password) {
    return JmsProxy.of(name, factory.createXAContext(userName, password));
  }
}
