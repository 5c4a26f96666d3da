package io.levee.faults.xa;

import io.levee.faults.check.Delivery;
import io.levee.faults.cluster.BrokerInspector;
import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.load.QueueClients;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Body;
import io.levee.faults.history.Finding;
import io.levee.faults.history.Item;
import jakarta.jms.Message;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.Xid;
import org.apache.activemq.command.ActiveMQMessage;

/** Orders in the queues of {@link Brokers}, for JMS clients. It owns its database. */
abstract class BrokerOrders extends XaOrders {

  final Brokers brokers;

  BrokerOrders(Run run, Brokers brokers, Database database) {
    super(run, database);
    this.brokers = brokers;
  }

  /** Returns the URL options with which {@code user} connects. */
  String login(String user) {
    return "";
  }

  /** Returns the users that run XA transactions. */
  List<String> branchOwners() {
    return List.of(AUDIT);
  }

  @Override
  final List<String> prepared() throws Exception {
    List<String> names = new ArrayList<>();
    for (String login : branchOwners().stream().map(this::login).distinct().toList()) {
      for (Xid branch : new BrokerInspector(brokers.cluster(), login).prepared()) {
        names.add(Decisions.fileOf(branch));
      }
    }
    return names;
  }

  /** Consumes a queue for good. If {@code delayed}, also the messages that are still scheduled. */
  final List<Item> consume(String queue, boolean delayed) throws Exception {
    List<Item> items = new ArrayList<>();
    for (Message message : inspector().drain(queue, delayed ? JmsMessages.MAX_DELAY_MILLIS : 0)) {
      Item item = JmsMessages.item(queue, message);
      items.add(item);
      if (delayed) {
        JmsMessages.checkDelay(history, item, message);
      }
    }
    if (!items.isEmpty()) {
      history.consumed(AUDIT, items);
    }
    return items;
  }

  final void reportDeadLetters() throws Exception {
    List<Delivery.Violation> letters = new ArrayList<>();
    for (Message letter : inspector().drain(QueueClients.DEAD_LETTERS)) {
      Item item = Body.read(letter.getBody(byte[].class));
      String cause = letter.getStringProperty(ActiveMQMessage.DLQ_DELIVERY_FAILURE_CAUSE_PROPERTY);
      history.consumed(AUDIT, List.of(item));
      letters.add(new Delivery.Violation(Finding.DEAD_LETTERED, item, String.valueOf(cause)));
    }
    Delivery.report(history, letters);
  }

  private BrokerInspector inspector() throws IOException {
    return new BrokerInspector(brokers.cluster(), login(AUDIT));
  }

  @Override
  public void close() throws IOException {
    database.close();
  }
}
