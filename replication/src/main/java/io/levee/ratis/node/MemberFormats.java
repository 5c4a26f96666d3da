package io.levee.ratis.node;

import io.levee.ratis.log.ReplicationFormat;
import io.levee.store.cluster.Peer;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The replication format that each other member reported last. Thread-safe. */
final class MemberFormats {

  private final Peer self;
  private final Map<Peer, Integer> known = new ConcurrentHashMap<>();

  MemberFormats(Peer self) {
    this.self = self;
  }

  /** Forgets former members, because another release can be added under the same name. */
  void update(Collection<Peer> members, Map<Peer, Integer> reported) {
    known.putAll(reported);
    known.keySet().retainAll(members);
  }

  /** The newest format that all understand. A member that has never answered has the oldest. */
  int common(Collection<Peer> members) {
    return members.stream()
        .filter(member -> !member.equals(self))
        .map(member -> known.getOrDefault(member, ReplicationFormat.OLDEST))
        .reduce(ReplicationFormat.CURRENT, Math::min);
  }
}
