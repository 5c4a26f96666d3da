package io.levee.ratis.node;

import io.levee.engine.EngineException;
import io.levee.ratis.log.Command;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The right to submit commands in one term. It does not rest on a clock: Raft rejects the commands
 * of a deposed leader. The first command with an unknown outcome ends it, because the store's image
 * may then differ from the log.
 */
final class Lease {

  private final RaftNode raft;
  private final String nodeId;
  private final long term;
  private final CompletableFuture<String> ended = new CompletableFuture<>();
  private final Map<Thread, CompletableFuture<Long>> pending = new ConcurrentHashMap<>();

  Lease(RaftNode raft, String nodeId, long term) {
    this.raft = raft;
    this.nodeId = nodeId;
    this.term = term;
  }

  long term() {
    return term;
  }

  /** Returns when a majority has synced the command and this node has applied it. */
  void commit(Command command) {
    requireValid();
    CompletableFuture<Long> reply = raft.submit(command);
    pending.put(Thread.currentThread(), reply);
    try {
      requireValid(); // end() may have missed the reply
      reply.join();
    } catch (CompletionException e) {
      end("it no longer leads the cluster");
      throw takenOver(e.getCause());
    } finally {
      pending.remove(Thread.currentThread());
    }
  }

  /** Does not block, so Ratis's callbacks may call it. The first reason counts. */
  void end(String reason) {
    if (ended.complete("Node %s has ended term %d, because %s.".formatted(nodeId, term, reason))) {
      pending
          .values()
          .forEach(reply -> reply.completeExceptionally(new IllegalStateException(reason)));
    }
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
