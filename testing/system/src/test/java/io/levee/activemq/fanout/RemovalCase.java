package io.levee.activemq.fanout;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.Tasks.Action;
import io.levee.activemq.AdapterInternals;
import jakarta.jms.Message;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.DestinationInterceptor;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.util.SubscriptionKey;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/** A broker that runs a test's action when it is about to use a destination. */
@Timeout(120)
abstract class RemovalCase extends FanOutCase {

  static final ActiveMQTopic NEWS = new ActiveMQTopic("news");

  /** The places at which the broker has found a destination and is about to use it. */
  enum Point {
    SEND,
    FULL,
    UNSUBSCRIBE,
    DISPOSE
  }

  private record Hook(Point point, ActiveMQDestination name, Action action) {}

  private final AtomicReference<Hook> hook = new AtomicReference<>();

  final void reach(Point point, ActiveMQDestination name) throws Exception {
    Hook set = hook.get();
    if (set != null
        && set.point() == point
        && set.name().equals(name)
        && hook.compareAndSet(set, null)) {
      set.action().run();
    }
  }

  private final class Hooked extends DestinationFilter {
    Hooked(Destination next) {
      super(next);
    }

    @Override
    public void send(ProducerBrokerExchange producer, org.apache.activemq.command.Message message)
        throws Exception {
      reach(Point.SEND, getActiveMQDestination());
      super.send(producer, message);
    }

    @Override
    public void deleteSubscription(ConnectionContext context, SubscriptionKey key)
        throws Exception {
      reach(Point.UNSUBSCRIBE, getActiveMQDestination());
      super.deleteSubscription(context, key);
    }

    @Override
    public void dispose(ConnectionContext context) throws IOException {
      try {
        reach(Point.DISPOSE, getActiveMQDestination());
      } catch (Exception e) {
        throw new IOException(e);
      }
      super.dispose(context);
    }
  }

  @BeforeEach
  final void installHooks() {
    interceptors.add(
        new DestinationInterceptor() {
          @Override
          public Destination intercept(Destination destination) {
            return new Hooked(destination);
          }

          @Override
          public void remove(Destination destination) {}

          @Override
          public void create(Broker root, ConnectionContext context, ActiveMQDestination name) {}
        });
  }

  final void at(Point point, ActiveMQDestination name, Action action) throws Exception {
    broker.getDestination(name);
    assertThat(hook.getAndSet(new Hook(point, name, action))).as("the previous hook ran").isNull();
  }

  /** As JMX removes it: with a timeout, and so in spite of consumers. */
  final void remove(ActiveMQDestination name) throws Exception {
    broker.getBroker().removeDestination(broker.getAdminConnectionContext(), name, 1_000);
  }

  final void recreate(ActiveMQDestination name) throws Exception {
    remove(name);
    broker.getDestination(name);
  }

  final void assertNothingIsOpen() throws Exception {
    assertThat(hook).hasValue(null);
    assertThat(AdapterInternals.handle(adapter).transactions().toString())
        .isEqualTo("open transactions: [], prepared branches: []");
  }

  static String text(Message message) throws Exception {
    return ((TextMessage) message).getText();
  }

  static boolean waitsIn(String method) {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(thread -> thread.getKey().getState() == Thread.State.WAITING)
        .flatMap(thread -> Arrays.stream(thread.getValue()))
        .anyMatch(frame -> (frame.getClassName() + "." + frame.getMethodName()).endsWith(method));
  }
}
