package io.levee.ratis.node;

import io.levee.engine.EngineException;
import io.levee.ratis.log.Command;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The right to submit commands in one term. It does not rest on a clock: Raft rejects the commands
 * of a deposed leader. The first command with an unknown outcome ends it, because the store's image
 * may then differ from the log.
 */
final class TermLease {

  private final Function<Command, CompletableFuture<Long>> raft;
  private final String nodeId;
  private final long term;
  private final CompletableFuture<String> ended = new CompletableFuture<>();
  private final Map<Object, CompletableFuture<Long>> pending = new ConcurrentHashMap<>();

  /** {@code raft} is {@link RaftNode#submit}. */
  TermLease(Function<Command, CompletableFuture<Long>> raft, String nodeId, long term) {
    this.raft = raft;
    this.nodeId = nodeId;
    this.term = term;
  }

  long term() {
    return term;
  }

  /** Returns when a majority has synced the command and this node has applied it. */
  void commit(Command command) {
    await(submit(command));
  }

  /** As {@link RaftNode#submit}. The reply also fails when the lease ends. */
  CompletableFuture<Long> submit(Command command) {
    requireValid();
    CompletableFuture<Long> reply = raft.apply(command);
    Object key = new Object();
    pending.put(key, reply);
    var _ = reply.whenComplete((index, failure) -> pending.remove(key));
    if (ended.isDone()) {
      failPending(); // end() may have missed the reply
    }
    return reply;
  }

  /** Waits for a reply, and ends the lease if that is a failure. Ignores interrupts. */
  void await(CompletableFuture<Long> reply) {
    try {
      reply.join();
    } catch (CompletionException e) {
      end("it no longer leads the cluster");
      throw takenOver(e.getCause());
    }
  }

  /** Does not block, so Ratis's callbacks may call it. The first reason counts. */
  void end(String reason) {
    if (ended.complete("Node %s has ended term %d, because %s.".formatted(nodeId, term, reason))) {
      failPending();
    }
  }

  private void failPending() {
    pending
        .values()
        .forEach(reply -> reply.completeExceptionally(new IllegalStateException(ended.join())));
  }

  boolean isValid() {
    return !ended.isDone();
  }

  CompletionStage<String> ended() {
    return ended;
  }

  void requireValid() {
    if (ended.isDone()) {
      throw takenOver(null);
    }
  }

  private EngineException takenOver(Throwable cause) {
    return new EngineException(
        EngineException.Code.TAKEN_OVER,
        ended.join() + " A commit that was under way may still take effect on the next leader.",
        cause);
  }
}
