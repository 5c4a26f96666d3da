package io.levee.cli.client;

import jakarta.jms.Session;
import org.apache.activemq.ActiveMQSession;

/** When messages are acknowledged. */
enum AckMode {
  /** The session acknowledges each message when it is received. */
  AUTO(Session.AUTO_ACKNOWLEDGE),
  /** One explicit acknowledgement per message. */
  INDIVIDUAL(ActiveMQSession.INDIVIDUAL_ACKNOWLEDGE),
  /** One acknowledgement per batch. */
  CLIENT(Session.CLIENT_ACKNOWLEDGE),
  /** One commit per batch. */
  TRANSACTED(Session.SESSION_TRANSACTED);

  private final int sessionMode;

  AckMode(int sessionMode) {
    this.sessionMode = sessionMode;
  }

  /** The JMS acknowledgement mode of the session. */
  int sessionMode() {
    return sessionMode;
  }
}
