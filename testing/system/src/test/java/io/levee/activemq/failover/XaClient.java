package io.levee.activemq.failover;

import io.levee.Branches;
import io.levee.activemq.FailoverCase;
import io.levee.activemq.XaBrokerCase;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQXAConnectionFactory;

/** A long-lived XA session with a producer for queue B. Branches are named by number. */
final class XaClient {

  final XAConnection connection;
  final XASession session;
  final XAResource resource;
  final MessageProducer producer;

  XaClient(FailoverCase test, String url) throws JMSException {
    connection = (XAConnection) test.connect(new ActiveMQXAConnectionFactory(url));
    session = connection.createXASession();
    resource = session.getXAResource();
    producer = session.createProducer(FailoverCase.B);
  }

  void begin(int branch) throws XAException {
    resource.start(Branches.xid(branch), XAResource.TMNOFLAGS);
  }

  void send(String text) throws JMSException {
    producer.send(session.createTextMessage(text));
  }

  void end(int branch) throws XAException {
    resource.end(Branches.xid(branch), XAResource.TMSUCCESS);
  }

  int prepare(int branch) throws XAException {
    return resource.prepare(Branches.xid(branch));
  }

  void commit(int branch) throws XAException {
    resource.commit(Branches.xid(branch), false);
  }

  void rollback(int branch) throws XAException {
    resource.rollback(Branches.xid(branch));
  }

  void sendAndEnd(int branch, String text) throws JMSException, XAException {
    begin(branch);
    send(text);
    end(branch);
  }

  void prepareAndCommit(int branch) throws XAException {
    prepare(branch);
    commit(branch);
  }

  int failureOfPrepare(int branch) {
    return XaBrokerCase.codeOf(() -> prepare(branch));
  }
}
