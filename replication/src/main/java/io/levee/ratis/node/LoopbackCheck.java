package io.levee.ratis.node;

import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaOptions;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a node that listens where its peers cannot reach it. Debian and Ubuntu map a machine's own
 * name to 127.0.1.1. This is no reason to refuse the node: a local proxy may forward to it.
 */
final class LoopbackCheck {

  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);

  interface Resolver {
    InetAddress resolve(String host) throws UnknownHostException;
  }

  private LoopbackCheck() {}

  /** Returns the warning if the node listens on loopback, and a peer is elsewhere. */
  static Optional<String> problem(ReplicaOptions options, Resolver resolver) {
    Optional<InetAddress> own = loopback(options.bindAddress(), resolver);
    if (own.isEmpty()) {
      return Optional.empty();
    }
    List<Peer> remote =
        options.cluster().peers().stream()
            .filter(peer -> !peer.equals(options.self()))
            .filter(peer -> loopback(peer.host(), resolver).isEmpty())
            .toList();
    if (remote.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        ("Node %s listens on %s, which is the loopback address %s on this machine, so its peers %s"
                + " cannot reach it. Give the name this machine's network address in /etc/hosts, or"
                + " set the bind address (replicationBindAddress) to 0.0.0.0. Then restart the node.")
            .formatted(
                options.self().id(), options.bindAddress(), own.get().getHostAddress(), remote));
  }

  private static Optional<InetAddress> loopback(String host, Resolver resolver) {
    try {
      return Optional.of(resolver.resolve(host)).filter(InetAddress::isLoopbackAddress);
    } catch (UnknownHostException e) {
      log.debug("{} does not resolve, so it counts as another machine.", host, e);
      return Optional.empty();
    }
  }
}
