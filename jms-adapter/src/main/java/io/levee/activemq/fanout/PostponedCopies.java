package io.levee.activemq.fanout;

import io.levee.activemq.host.ReplyInterceptor;
import jakarta.jms.ResourceAllocationException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.Connection;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.command.ExceptionResponse;
import org.apache.activemq.command.Response;

/**
 * The copies of one {@link FanOut} that flow control has postponed. They only keep the send's place
 * among the waiting producers: each destination replies when it has room for the send.
 */
final class PostponedCopies {

  private static final Executor IN_A_SECOND =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  private final BrokerService broker;
  private final StalledQueues stalled;
  private final AtomicInteger outstanding = new AtomicInteger(1); // one for the running attempt
  private final CompletableFuture<Void> room = new CompletableFuture<>();

  PostponedCopies(BrokerService broker, StalledQueues stalled) {
    this.stalled = stalled;
    this.broker = broker;
  }

  void add() {
    outstanding.incrementAndGet();
  }

  /** Call once, after the attempt. The result may complete under a destination's locks. */
  CompletableFuture<Void> room() {
    countDown();
    IN_A_SECOND.execute(this::checkForLostReplies);
    return room;
  }

  private void countDown() {
    if (outstanding.decrementAndGet() == 0) {
      room.complete(null);
    }
  }

  /** A stopped destination never replies, nor does one that was removed just before the send. */
  private void checkForLostReplies() {
    if (room.isDone()) {
      return;
    }
    if (broker.isStopping() || broker.isStopped()) {
      room.completeExceptionally(new IOException("The broker stopped while the send was blocked."));
    } else if (isAnyDestinationFull()) {
      IN_A_SECOND.execute(this::checkForLostReplies);
    } else {
      room.complete(null);
    }
  }

  private boolean isAnyDestinationFull() {
    return broker.getRegionBroker() instanceof RegionBroker regions
        && Stream.of(
                regions.getQueueRegion(),
                regions.getTopicRegion(),
                regions.getTempQueueRegion(),
                regions.getTempTopicRegion())
            .flatMap(region -> region.getDestinationMap().values().stream())
            .anyMatch(destination -> destination.getMemoryUsage().isFull());
  }

  /** Returns a view of {@code client} that intercepts the destinations' replies. */
  Connection interceptReplies(Connection client, Optional<Destination> droppableIn) {
    return ReplyInterceptor.of(client, reply -> onReply(reply, droppableIn));
  }

  /** Any reply but that of {@code sendFailIfNoSpaceAfterTimeout} means that there is room. */
  private void onReply(Response reply, Optional<Destination> droppableIn) {
    if (reply instanceof ExceptionResponse failed
        && failed.getException() instanceof ResourceAllocationException timeout) {
      droppableIn.ifPresentOrElse(stalled::timedOut, () -> room.completeExceptionally(timeout));
    }
    countDown();
  }
}
