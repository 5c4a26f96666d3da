package io.levee.ratis.node;

import static java.util.Objects.requireNonNull;

import io.levee.engine.EngineException;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.cluster.Leadership;
import io.levee.leveldb.cluster.Replica;
import io.levee.ratis.directory.ReplicaDirectory;
import io.levee.ratis.security.TransportSecurity;
import io.levee.store.Scrubber;
import io.levee.store.StoreException;
import io.levee.store.cluster.ReplicaOptions;
import io.levee.store.cluster.ReplicaStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** A node of a replicated store on Apache Ratis. */
public final class RatisReplica implements Replica {

  private final NodeContext node;
  private final LeaderStores leaderStores;
  private final NodeLoop loop;
  private volatile boolean closed;

  private RatisReplica(NodeContext node) throws IOException {
    this.node = node;
    this.leaderStores = new LeaderStores(node);
    this.loop = new NodeLoop(node, leaderStores);
  }

  /** As {@link Replica#start}. */
  public static Replica start(Path path, ReplicaOptions options, StoreOptions storeOptions) {
    requireNonNull(storeOptions, "store");
    TransportSecurity security = TransportSecurity.forNode(options);
    try {
      ReplicaDirectory directory = ReplicaDirectory.lock(path);
      try {
        RatisReplica replica =
            new RatisReplica(new NodeContext(directory, options, storeOptions, security));
        replica.loop.start();
        return replica;
      } catch (IOException | RuntimeException | Error e) {
        try (directory) {
          throw e;
        }
      }
    } catch (IOException | EngineException e) {
      throw NodeErrors.of(e);
    }
  }

  @Override
  public Optional<Leadership> awaitLeadership(Duration timeout) throws InterruptedException {
    return awaitLeadership(timeout, () -> {});
  }

  @Override
  public Optional<Leadership> awaitLeadership(Duration timeout, Runnable elected)
      throws InterruptedException {
    requireNonNull(timeout, "timeout");
    requireNonNull(elected, "elected");
    requireRunning();
    Optional<Leadership> result =
        leaderStores.await(
            timeout,
            elected,
            () -> {
              requireRunning();
              return loop.member();
            });
    if (closed) { // too late for close() to have seen the result
      result.ifPresent(Leadership::close);
      requireRunning();
    }
    return result;
  }

  /** For tests. Empty while Ratis is not running. */
  Optional<Member> member() {
    return loop.member();
  }

  private void requireRunning() {
    Optional<StoreException> failure = loop.failure();
    if (failure.isPresent()) {
      throw failure.get().thrownHere();
    }
    if (closed) {
      throw new StoreException(
          StoreException.Code.STORE_CLOSED, "Node " + node.self().id() + " is closed.");
    }
  }

  @Override
  public ReplicaStatus status() {
    return loop.status();
  }

  @Override
  public OptionalLong leaderCommitIndex() {
    return loop.member().map(each -> each.raft().leadersCommitIndex()).orElse(OptionalLong.empty());
  }

  @Override
  public Optional<Scrubber> scrubber() {
    return loop.member().flatMap(Member::scrubber);
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    leaderStores.wake();
    boolean interrupted = Thread.interrupted();
    ReplicaDirectory directory = node.directory();
    try (directory) {
      try {
        leaderStores.closeStore();
        loop.member()
            .map(Member::raft)
            .filter(raft -> raft.readyTerm().isPresent())
            .ifPresent(raft -> Handover.run(node, raft, false, "it is stopping"));
      } finally {
        loop.stop();
      }
    } catch (IOException e) {
      throw NodeErrors.of(e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
