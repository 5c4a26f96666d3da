package io.levee.activemq.fanout;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.limit.RefusalReports;
import io.levee.activemq.limit.Refusals;
import io.levee.activemq.limit.StoreQuotas;
import io.levee.activemq.schema.MessageKey;
import io.levee.leveldb.heap.HeapReserve;
import io.levee.leveldb.heap.OomSafeFuture;
import jakarta.jms.ResourceAllocationException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.command.ExceptionResponse;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.command.Response;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs synchronous fan-outs. One that meets a full destination is repeated when there is room, and
 * gets its reply then. Its connection goes on meanwhile, because the consumer that makes room may
 * share it.
 */
final class BlockedSends {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private final Broker next;
  private final FanOuts fanOuts;
  private final StoreQuotas quotas;

  /** AMQP producers and network bridges have many sends in flight, which must stay in order. */
  private final Map<ProducerId, CompletableFuture<Void>> lastOfProducer = new ConcurrentHashMap<>();

  /** A client that reconnects sends its blocked message again. */
  private final Map<MessageKey, CompletableFuture<Void>> byMessage = new ConcurrentHashMap<>();

  BlockedSends(Broker next, FanOuts fanOuts, StoreQuotas quotas) {
    this.next = next;
    this.fanOuts = fanOuts;
    this.quotas = quotas;
  }

  void send(ProducerBrokerExchange producer, Message message) throws Exception {
    ConnectionContext context = producer.getConnectionContext();
    long since = System.currentTimeMillis();
    if (!context.isProducerFlowControl()) { // the broker's own send, which is stored on return
      fanOuts.begin(message, FanOut.WhenFull.ACCEPT, since).send(next, producer, message);
      return;
    }
    MessageKey key = new MessageKey(message.getDestination(), message.getMessageId());
    ProducerId sender = message.getMessageId().getProducerId();
    CompletableFuture<Void> outcome = byMessage.get(key);
    if (outcome == null) {
      CompletableFuture<Void> previous = lastOfProducer.get(sender);
      outcome =
          previous == null
              ? attempt(producer, message, FanOut.WhenFull.POSTPONE, since)
              : attemptAfter(
                  previous.exceptionally(hasItsOwnReply -> null),
                  producer,
                  message,
                  FanOut.WhenFull.POSTPONE,
                  since);
      if (outcome.isDone() && !outcome.isCompletedExceptionally()) {
        return;
      }
      track(byMessage, key, outcome);
      track(lastOfProducer, sender, outcome);
    }
    context.setDontSendReponse(true);
    var _ =
        outcome.whenComplete((done, failure) -> replyOnceThereIsHeap(context, message, failure));
  }

  private CompletableFuture<Void> attempt(
      ProducerBrokerExchange producer, Message message, FanOut.WhenFull whenFull, long since)
      throws Exception {
    FanOut fanOut = fanOuts.begin(message, whenFull, since);
    return fanOut.send(next, producer, message)
        ? CompletableFuture.completedFuture(null)
        : attemptAfter(fanOut.room(), producer, message, FanOut.WhenFull.ACCEPT, since);
  }

  private CompletableFuture<Void> attemptAfter(
      CompletableFuture<Void> turn,
      ProducerBrokerExchange producer,
      Message message,
      FanOut.WhenFull whenFull,
      long since) {
    ProducerBrokerExchange own = producer.copy(); // the connection reuses its exchange
    own.getConnectionContext()
        .setConnectionState(producer.getConnectionContext().getConnectionState());
    Executor executor = next.getBrokerService().getTaskRunnerFactory();
    return OomSafeFuture.compose(
        turn,
        (_, failure) ->
            failure == null
                ? OomSafeFuture.composeAsync(executor, () -> attempt(own, message, whenFull, since))
                : turn);
  }

  private static <K> void track(
      Map<K, CompletableFuture<Void>> sends, K key, CompletableFuture<Void> outcome) {
    sends.put(key, outcome);
    var _ = outcome.whenComplete((done, failure) -> sends.remove(key, outcome));
  }

  /** Nothing else answers the client, and it ignores a second reply. */
  private void replyOnceThereIsHeap(ConnectionContext context, Message message, Throwable failure) {
    while (true) {
      try {
        reply(context, message, failure);
        return;
      } catch (OutOfMemoryError stillFull) {
        HeapReserve.releaseAndPause();
      }
    }
  }

  private void reply(ConnectionContext context, Message message, Throwable failure) {
    Response reply = new Response();
    if (failure != null) {
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
      if (next.getBrokerService().isStopping()) { // a failover client sends it to the next broker
        LOG.debug(
            "The broker stopped during the blocked send of {}", message.getMessageId(), cause);
        return;
      }
      // Either may disconnect the client instead.
      if (cause instanceof ResourceAllocationException e && Refusals.find(e).isEmpty()) {
        if (quotas.isInstalled()) {
          RefusalReports.reportLimit(context, e);
        }
      } else if (cause instanceof Exception e) {
        RefusalReports.reportIfDeferred(context, message, e);
      }
      reply =
          new ExceptionResponse(Refusals.find(cause).<Throwable>map(Refusals::toJms).orElse(cause));
    }
    reply.setCorrelationId(message.getCommandId());
    context.getConnection().dispatchAsync(reply);
  }
}
