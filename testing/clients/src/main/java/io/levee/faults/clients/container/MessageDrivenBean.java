package io.levee.faults.clients.container;

import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.endpoint.MessageEndpoint;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionManager;
import java.lang.reflect.Method;
import java.util.function.Consumer;
import javax.transaction.xa.XAResource;

/** Delivers each message to a listener in a container-managed transaction. */
public final class MessageDrivenBean implements MessageEndpointFactory {

  private final String name;
  private final TransactionManager manager;
  private final MessageListener bean;
  private final Consumer<Throwable> errors;

  /** An exception of {@code bean} rolls its transaction back, and goes to {@code errors}. */
  public MessageDrivenBean(
      String name, TransactionManager manager, MessageListener bean, Consumer<Throwable> errors) {
    this.name = name;
    this.manager = manager;
    this.bean = bean;
    this.errors = errors;
  }

  @Override
  public MessageEndpoint createEndpoint(XAResource resource) {
    return new Endpoint(resource);
  }

  @Override
  public MessageEndpoint createEndpoint(XAResource resource, long timeout) {
    return createEndpoint(resource);
  }

  @Override
  public boolean isDeliveryTransacted(Method method) {
    return true;
  }

  @Override
  public String getActivationName() {
    return name;
  }

  @Override
  public Class<?> getEndpointClass() {
    return MessageListener.class;
  }

  private final class Endpoint implements MessageEndpoint, MessageListener {
    private final XAResource resource;

    private boolean failed;

    Endpoint(XAResource resource) {
      this.resource = resource;
    }

    @Override
    public void beforeDelivery(Method method) throws ResourceException {
      try {
        manager.begin();

        failed = false;
        if (!manager.getTransaction().enlistResource(resource)) {
          throw new ResourceException("Cannot enlist " + resource);
        }
      } catch (NotSupportedException | RollbackException | SystemException e) {
        errors.accept(e);
        throw new ResourceException(e);
      }
    }

    @Override
    public void onMessage(Message message) {
      try {
        bean.onMessage(message);
      } catch (RuntimeException e) {
        errors.accept(e);
        failed = true;
      }
    }

    @Override
    public void afterDelivery() throws ResourceException {

      try {
        if (failed || manager.getStatus() == Status.STATUS_MARKED_ROLLBACK) {
          manager.rollback();
        } else {
          manager.commit();
        }
      } catch (RollbackException
          | HeuristicMixedException
          | HeuristicRollbackException
          | SystemException e) {
        errors.accept(e);
        throw new ResourceException(e);
      }
    }

    @Override
    public void release() {
      // The work manager ends a transaction that is still open.
    }
  }
}
