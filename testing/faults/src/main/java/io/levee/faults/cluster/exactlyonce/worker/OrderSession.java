package io.levee.faults.cluster.exactlyonce.worker;

import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.XASession;
import java.util.SplittableRandom;
import javax.transaction.xa.XAResource;

/** A session with its consumer and producer, which live as long as the process. */
record OrderSession(
    String name,
    XASession session,
    XAResource resource,
    MessageConsumer orders,
    MessageProducer invoices,
    SplittableRandom random) {

  static OrderSession open(
      String name, XASession session, Application application, SplittableRandom random)
      throws JMSException {
    return new OrderSession(
        name,
        session,
        new JournaledResource(session.getXAResource(), name, application.journal()),
        session.createConsumer(session.createQueue(Messages.ORDERS)),
        session.createProducer(session.createQueue(Messages.INVOICES)),
        random);
  }
}
