package io.levee.store.cluster;

import java.util.List;
import java.util.Optional;

/**
 * A comparison of the members' stores at one log index.
 *
 * @param index the index at which each member read its store
 * @param nodes the result of each member
 */
public record Verification(long index, List<Node> nodes) {

  /**
   * A summary of all keys and values in a store.
   *
   * @param sha256 their hash, in hexadecimal
   * @param keys the number of keys
   * @param bytes the size of the keys and values
   */
  public record Digest(String sha256, long keys, long bytes) {}

  /**
   * The result of one member.
   *
   * @param peer the member
   * @param digest empty if the member did not deliver one
   * @param error why it did not; otherwise empty
   */
  public record Node(Peer peer, Optional<Digest> digest, String error) {}

  /** Copies the list. */
  public Verification {
    nodes = List.copyOf(nodes);
  }

  /** Returns whether every member delivered a digest and all are the same. */
  public boolean equal() {
    return nodes.stream().allMatch(node -> node.digest().isPresent())
        && nodes.stream().map(Node::digest).distinct().count() == 1;
  }
}
