package io.levee.store.cluster;

import io.levee.store.PlainText;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node of a cluster, and the address at which the other nodes and the admin commands reach it.
 * This is not the address of a broker's clients.
 *
 * @param id 1 to 64 letters, digits, dots, hyphens or underscores
 * @param host a host name or an IP address; stored in lower case and without brackets
 * @param port 1 to 65535
 */
public record Peer(String id, String host, int port) {

  private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
  private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._:-]{1,253}");
  private static final Pattern TEXT =
      Pattern.compile("([^=]*?)\\s*=\\s*(?:\\[([^\\]]+)\\]|([^:]+)):([0-9]{1,5})");

  /** Refuses an invalid id, host or port with an {@link IllegalArgumentException}. */
  public Peer {
    if (!ID.matcher(id).matches()) {
      throw new IllegalArgumentException(
          "Invalid node id %s. Use 1 to 64 letters, digits, dots, hyphens or underscores."
              .formatted(quoted(id)));
    }
    if (!isHost(host)) {
      throw new IllegalArgumentException(
          "Invalid host %s for node %s. Use an IP address, or a host name without underscores."
              .formatted(quoted(host), id));
    }
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException(
          "Invalid port " + port + " for node " + id + ". Use 1 to 65535.");
    }
    host = host.toLowerCase(Locale.ROOT);
  }

  /** gRPC connects only to a host that is valid in a URI. */
  private static boolean isHost(String host) {
    try {
      return HOST.matcher(host).matches()
          && new URI(null, null, host, -1, null, null, null).getHost() != null;
    } catch (URISyntaxException invalid) {
      return false;
    }
  }

  /**
   * Parses {@code id=host:port}. An IPv6 address goes in brackets.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static Peer parse(String text) {
    Matcher parts = TEXT.matcher(text.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "Invalid peer %s. Write id=host:port, such as a=mq1.example.com:61700."
              .formatted(quoted(text)));
    }
    String host = parts.group(2) != null ? parts.group(2) : parts.group(3);
    return new Peer(parts.group(1), host, Integer.parseInt(parts.group(4)));
  }

  /**
   * Parses peers that are separated by commas.
   *
   * @throws IllegalArgumentException as {@link #parse} and {@link #distinct}
   */
  public static List<Peer> parseList(String text) {
    List<Peer> peers = new ArrayList<>();
    for (String each : text.split(",", -1)) {
      if (!each.isBlank()) {
        peers.add(parse(each));
      }
    }
    return distinct(peers);
  }

  /**
   * Returns an immutable copy of {@code peers}.
   *
   * @throws IllegalArgumentException if the list is empty or repeats an id or an address
   */
  public static List<Peer> distinct(List<Peer> peers) {
    if (peers.isEmpty()) {
      throw new IllegalArgumentException(
          "The peer list is empty. List every node as id=host:port, separated by commas.");
    }
    Map<String, Peer> byId = new HashMap<>();
    Map<String, Peer> byAddress = new HashMap<>();
    for (Peer peer : peers) {
      Peer sameId = byId.put(peer.id(), peer);
      if (sameId != null) {
        throw new IllegalArgumentException(
            "Duplicate node id in the peer list: %s and %s. Give each node an id of its own."
                .formatted(sameId, peer));
      }
      Peer sameAddress = byAddress.put(peer.address(), peer);
      if (sameAddress != null) {
        throw new IllegalArgumentException(
            "Duplicate address in the peer list: %s and %s. Give each node an address of its own."
                .formatted(sameAddress, peer));
      }
    }
    return List.copyOf(peers);
  }

  /** Returns {@code host:port}, with an IPv6 address in brackets. */
  public String address() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }

  /** Returns the form that {@link #parse} reads. */
  @Override
  public String toString() {
    return id + "=" + address();
  }

  static String quoted(String text) {
    return "'" + PlainText.of(text) + "'";
  }
}
