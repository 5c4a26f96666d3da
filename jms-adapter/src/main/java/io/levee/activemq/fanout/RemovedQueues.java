package io.levee.activemq.fanout;

import io.levee.activemq.access.AdapterLog;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import org.apache.activemq.command.MessageId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A queue that is removed during a fan-out takes its copy with it, and the send succeeds. */
final class RemovedQueues {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private RemovedQueues() {}

  static boolean caused(IOException failure) {
    return failure.getCause() instanceof StoreException refusal
        && refusal.code() == Code.UNKNOWN_DESTINATION;
  }

  static void logSkipped(MessageId id, IOException failure) {
    LOG.warn(
        "Skipped a copy of {}, whose queue was removed during the send: {}",
        id,
        failure.getMessage());
  }
}
