package io.levee.activemq.logtopic;

import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.limit.RefusalReports;
import io.levee.activemq.limit.Refusals;
import io.levee.leveldb.heap.OomSafeFuture;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.activemq.broker.Connection;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.ConnectionError;
import org.apache.activemq.command.Message;
import org.apache.activemq.transaction.Transaction;
import org.slf4j.Logger;

/** Appends one topic's messages to its log and reports failures to their producers. */
final class Appender {

  private static final Logger LOG = PlainLogger.of(Appender.class);

  private final StoredTopicLog log;
  private final Runnable wakeTopic;
  private final Runnable wakeAllTopics;

  Appender(StoredTopicLog log, Runnable wakeTopic, Runnable wakeAllTopics) {
    this.log = log;
    this.wakeTopic = wakeTopic;
    this.wakeAllTopics = wakeAllTopics;
  }

  void appendAtCommit(Transaction transaction, Message message) throws IOException {
    log.appendAtCommit(message, transaction, wakeAllTopics);
  }

  /** Waits for the append only if the producer waits for a response. */
  void append(ConnectionContext context, Message message) throws Exception {
    try {
      CompletableFuture<Void> done =
          OomSafeFuture.afterwards(
              log.append(message), failure -> afterAppend(context, message, failure));
      if (message.isResponseRequired()) {
        await(done);
      }
    } catch (Exception e) {
      // The broker drops the exception of a send that flow control had deferred.
      RefusalReports.reportIfDeferred(context, message, e);
      throw e;
    }
  }

  private static void await(CompletableFuture<Void> appended) throws Exception {
    try {
      appended.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException refusal ? refusal : e;
    }
  }

  private void afterAppend(ConnectionContext context, Message message, Throwable failure) {
    if (failure == null) {
      wakeTopic.run();
    } else if (!message.isResponseRequired()) {
      LOG.warn(
          "Cannot append {} to log topic {}: {}",
          message.getMessageId(),
          message.getDestination(),
          failure.toString());
      if (context.getConnection() != null) {
        report(context.getConnection(), failure);
      }
    }
  }

  private void report(Connection producer, Throwable failure) {
    Optional<JMSException> refusal = Refusals.find(failure).map(Refusals::toJms);
    if (refusal.isPresent()) {
      ConnectionError error = new ConnectionError();
      error.setException(refusal.get());
      producer.dispatchAsync(error);
    } else {
      producer.serviceExceptionAsync(new IOException(failure));
    }
  }
}
