package io.levee.ratis.node;

import io.levee.leveldb.StoreOptions;
import io.levee.ratis.control.ControlClient;
import io.levee.ratis.control.Survey;
import io.levee.ratis.directory.ReplicaDirectory;
import io.levee.ratis.security.TransportSecurity;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaOptions;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.Executor;

/** What the parts of a node share, and what does not change while it runs. */
record NodeContext(
    ReplicaDirectory directory,
    ReplicaOptions options,
    StoreOptions storeOptions,
    TransportSecurity security) {

  Peer self() {
    return options.self();
  }

  /** Asks all of {@code peers} but this node. */
  Survey askOthers(Collection<Peer> peers) {
    return ask(peers.stream().filter(peer -> !peer.equals(self())).toList());
  }

  Survey ask(Collection<Peer> peers) {
    return Survey.of(peers, security, answerTime());
  }

  ControlClient connect(Peer peer) {
    return new ControlClient(peer, security, answerTime());
  }

  private Duration answerTime() {
    return options.electionTimeout().plusSeconds(2);
  }

  /** Runs each task on a new daemon thread. */
  Executor threads(String job) {
    return task -> {
      Thread thread = new Thread(task, "levee-" + job + " " + self().id());
      thread.setDaemon(true);
      thread.start();
    };
  }
}
