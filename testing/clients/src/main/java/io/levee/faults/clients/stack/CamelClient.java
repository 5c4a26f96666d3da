package io.levee.faults.clients.stack;

import io.levee.faults.clients.model.Address;
import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Payload;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.camel.CamelContext;
import org.apache.camel.ProducerTemplate;
import org.apache.camel.builder.RouteBuilder;
import org.apache.camel.component.jms.JmsComponent;
import org.apache.camel.impl.DefaultCamelContext;
import org.messaginghub.pooled.jms.JmsPoolConnectionFactory;

/** A transacted Camel route on pooled-jms. */
final class CamelClient implements Client {

  private static final String RESULT_ENDPOINT = "resultEndpoint";

  private final JmsPoolConnectionFactory pool = new JmsPoolConnectionFactory();
  private final CamelContext camel = new DefaultCamelContext();
  private final ProducerTemplate producer;

  CamelClient(Application application, BrokerUrls brokers) throws Exception {
    pool.setConnectionFactory(new ActiveMQConnectionFactory(brokers.openWire()));
    camel.addComponent("transacted", JmsComponent.jmsComponentTransacted(pool));
    camel.addComponent("plain", JmsComponent.jmsComponentAutoAcknowledge(pool));
    RouteBuilder.addRoutes(camel, builder -> route(builder, application));
    camel.start();
    producer = camel.createProducerTemplate();
  }

  private static void route(RouteBuilder builder, Application application) {
    Lane lane = application.lane();
    builder
        .from(
            endpoint("transacted", lane.orders())
                + "?concurrentConsumers="
                + lane.stack().sessions())
        .process(exchange ->
            application.handle(
                exchange.getMessage().getBody(String.class),
                result -> {
                  exchange.getMessage().setBody(result.toString());
                  exchange.setProperty(RESULT_ENDPOINT, endpoint("transacted", result.address()));
                }))
        .recipientList(builder.exchangeProperty(RESULT_ENDPOINT));
  }

  private static String endpoint(String component, Address address) {
    return component + (address.topic() ? ":topic:" : ":queue:") + address.name();
  }

  @Override
  public void send(Payload payload) {
    producer.sendBody(endpoint("plain", payload.address()), payload.toString());
  }

  @Override
  public void close() {
    camel.stop();
    pool.stop();
  }
}
