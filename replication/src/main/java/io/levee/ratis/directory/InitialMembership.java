package io.levee.ratis.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.store.cluster.Peer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The nodes that formed a cluster. Each of them derives the same cluster id from this list, so they
 * need no agreement protocol. The random disk ids make it differ from every other cluster's.
 */
public record InitialMembership(List<Founder> founders) {

  /**
   * A node at the cluster's first start.
   *
   * @param disk the random id of its directory
   * @param seed whether it brought a single store
   */
  public record Founder(Peer peer, UUID disk, boolean seed) {}

  public InitialMembership {
    founders = founders.stream().sorted(Comparator.comparing(each -> each.peer().id())).toList();
  }

  /** Parses the result of {@link #toString}. */
  public static InitialMembership parse(String text) {
    return new InitialMembership(
        Arrays.stream(text.split(",")).map(InitialMembership::parseFounder).toList());
  }

  private static Founder parseFounder(String text) {
    String[] fields = text.split("/", -1);
    if (fields.length != 3) {
      throw new IllegalArgumentException("Invalid founder: expected 3 fields");
    }
    return new Founder(Peer.parse(fields[0]), UUID.fromString(fields[1]), fields[2].equals("seed"));
  }

  public UUID clusterId() {
    return UUID.nameUUIDFromBytes(toString().getBytes(UTF_8));
  }

  public List<Peer> peers() {
    return founders.stream().map(Founder::peer).toList();
  }

  public boolean isSeeded() {
    return founders.stream().anyMatch(Founder::seed);
  }

  /** Empty for a node that came later, also if it has a founder's node id. */
  public Optional<Founder> find(Peer peer, UUID disk) {
    return founders.stream()
        .filter(each -> each.peer().equals(peer) && each.disk().equals(disk))
        .findFirst();
  }

  @Override
  public String toString() {
    return founders.stream()
        .map(each -> each.peer() + "/" + each.disk() + "/" + (each.seed() ? "seed" : "empty"))
        .collect(Collectors.joining(","));
  }
}
