package io.levee.activemq.migration;

import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.store.MessageRecoveryListener;

/** Takes every message of a store. */
final class CopyListener implements MessageRecoveryListener {

  /** Does something with a message. */
  interface Taker {
    void take(Message message) throws Exception;
  }

  private final Taker taker;

  CopyListener(Taker taker) {
    this.taker = taker;
  }

  @Override
  public boolean recoverMessage(Message message) throws Exception {
    taker.take(message);
    return true;
  }

  @Override
  public boolean recoverMessageReference(MessageId id) {
    throw new UnsupportedOperationException(
        "Cannot copy a message reference without its message: " + id);
  }

  @Override
  public boolean hasSpace() {
    return true;
  }

  @Override
  public boolean isDuplicate(MessageId id) {
    return false;
  }
}
