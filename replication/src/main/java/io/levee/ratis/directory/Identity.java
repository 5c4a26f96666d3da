package io.levee.ratis.directory;

import io.levee.store.cluster.Peer;
import java.io.IOException;
import java.io.StringReader;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;

/**
 * The content of {@code replica.properties}: whose directory this is.
 *
 * @param node the node's id and address
 * @param disk chosen at random at the first start; tells an emptied directory from the original
 * @param founding empty until the node knows its cluster
 * @param formatted whether the store and the Raft log are set up. Only then may the node vote.
 */
public record Identity(
    Peer node, UUID disk, Optional<InitialMembership> founding, boolean formatted) {

  private static final String VERSION = "1";

  /** The identity of a directory at its first start. */
  public static Identity fresh(Peer node) {
    return new Identity(node, UUID.randomUUID(), Optional.empty(), false);
  }

  public Identity in(InitialMembership cluster) {
    return new Identity(node, disk, Optional.of(cluster), false);
  }

  public Identity asFormatted() {
    return new Identity(node, disk, founding, true);
  }

  public Optional<UUID> clusterId() {
    return founding.map(InitialMembership::clusterId);
  }

  /** This node's entry among the founders, if it is one of them. */
  public Optional<InitialMembership.Founder> asFounder() {
    return founding.flatMap(cluster -> cluster.find(node, disk));
  }

  /** Parses the result of {@link #toText}, or throws an {@link IllegalArgumentException}. */
  public static Identity parse(String text) {
    Properties values = new Properties();
    try {
      values.load(new StringReader(text));
    } catch (IOException e) {
      throw new IllegalArgumentException(e);
    }
    if (!VERSION.equals(values.getProperty("version"))) {
      throw new IllegalArgumentException("Expected version " + VERSION);
    }
    Identity identity =
        new Identity(
            Peer.parse(values.getProperty("node", "")),
            UUID.fromString(values.getProperty("disk", "")),
            Optional.ofNullable(values.getProperty("founders")).map(InitialMembership::parse),
            !"false".equals(values.getProperty("formatted")));
    if (!identity
            .clusterId()
            .map(UUID::toString)
            .orElse("")
            .equals(values.getProperty("cluster", ""))
        || (identity.formatted && identity.founding.isEmpty())) {
      throw new IllegalArgumentException("The cluster id does not match the founders");
    }
    return identity;
  }

  public String toText() {
    return "# The identity of a Levee node. Do not edit or copy this file.\n"
        + "version=%s\nnode=%s\ndisk=%s\nformatted=%s\n".formatted(VERSION, node, disk, formatted)
        + founding
            .map(cluster -> "cluster=" + cluster.clusterId() + "\nfounders=" + cluster + "\n")
            .orElse("");
  }
}
