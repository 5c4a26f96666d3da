package io.levee.faults.system;

import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A network namespace for each node, joined by a bridge in this process's namespace. Each namespace
 * belongs to a child process that ends with this one, so none outlives a crash.
 */
public final class Network implements AutoCloseable {

  /** Reserved for documentation by RFC 5737. */
  private static final String SUBNET = "192.0.2.";

  private static final Path ROUTES = Path.of("/proc/self/net/fib_trie");
  private static final String BRIDGE = "levee";

  /** A routing table whose gateway has a hardware address that no node has. */
  private static final String LOSS_TABLE = " table 9";

  private final Map<String, ChildProcess> holders = new HashMap<>();
  private final Map<String, String> hosts = new HashMap<>();

  /** Whether this process was started in a new namespace, and has configured only loopback. */
  private static volatile boolean entered;

  /** Starts the loopback interface if this process is in a new network namespace. */
  public static void enterIfEmpty() throws IOException {
    if (Files.exists(ROUTES) && isEmptyNamespace()) {
      run(List.of(), "ip link set lo up");
      entered = true;
    }
  }

  /** A new namespace has no route, not even to loopback. */
  private static boolean isEmptyNamespace() throws IOException {
    return Files.readAllLines(ROUTES).isEmpty();
  }

  /** Throws unless this process has a network namespace of its own. */
  public static void requireEmptyNamespace() throws IOException {
    if (!entered && !isEmptyNamespace()) {
      throw new IOException(
          "This campaign changes the network, so it runs only in a new network namespace."
              + " Start it as root with scripts/campaign.");
    }
  }

  /** Creates a namespace for each node. */
  public void create(List<String> ids) throws IOException {
    requireEmptyNamespace();
    run(List.of(), "ip link set lo up");
    // Without an address of its own, a bridge changes it when a node is unplugged.
    run(List.of(), "ip link add name " + BRIDGE + " address 02:00:00:00:00:fe type bridge");
    run(List.of(), "ip address add " + SUBNET + "254/24 dev " + BRIDGE);
    run(List.of(), "ip link set dev " + BRIDGE + " up");
    for (String id : ids) {
      add(id);
    }
  }

  private void add(String id) throws IOException {
    ChildProcess holder = Launcher.of("unshare", "--net", "sh", "-c", "echo; exec cat").start();
    String line = holder.readLine();
    if (!"".equals(line)) {
      holder.close();
      throw new IOException("Cannot create a network namespace for node " + id + ": " + line);
    }
    holders.put(id, holder);
    hosts.put(id, SUBNET + holders.size());
    String link = "node-" + id;
    run(
        List.of(),
        "ip link add name " + link + " type veth peer name eth0 netns " + holder.handle().pid());
    run(List.of(), "ip link set dev " + link + " master " + BRIDGE + " up");
    run(enter(id), "ip link set lo up");
    run(enter(id), "ip address add " + host(id) + "/24 dev eth0");
    run(enter(id), "ip link set eth0 up");
    run(enter(id), "ip neighbour add " + SUBNET + "253 dev eth0 lladdr 02:00:00:00:00:01");
    run(enter(id), "ip route add default via " + SUBNET + "253" + LOSS_TABLE);
  }

  /** Returns the address of node {@code id}. */
  public String host(String id) {
    return hosts.get(id);
  }

  /** The words that run a command in the namespace of node {@code id}. */
  public List<String> enter(String id) {
    return List.of("nsenter", "--net", "--target", Long.toString(holders.get(id).handle().pid()));
  }

  /**
   * Loses all packets to and from node {@code id}. Its link stays up, so no sender sees an error.
   */
  public void unplug(String id) throws IOException {
    run(List.of(), "ip link set dev node-" + id + " nomaster");
  }

  /** Undoes {@link #unplug}. */
  public void plugIn(String id) throws IOException {
    run(List.of(), "ip link set dev node-" + id + " master " + BRIDGE);
  }

  /** Loses the packets from one node to another until {@link #heal}. The sender sees no error. */
  public void drop(String from, String to) throws IOException {
    run(enter(from), "ip rule add to " + host(to) + LOSS_TABLE);
  }

  /** As {@link #drop(String, String)}, for one port. Replies on other connections get through. */
  public void drop(String from, String to, int port) throws IOException {
    run(enter(from), "ip rule add to " + host(to) + " ipproto tcp dport " + port + LOSS_TABLE);
  }

  /** Drops all packets between node {@code id} and the other nodes. */
  public void isolate(String id) throws IOException {
    for (String other : holders.keySet()) {
      if (!other.equals(id)) {
        drop(id, other);
        drop(other, id);
      }
    }
  }

  public void heal() throws IOException {
    for (String id : holders.keySet()) {
      run(enter(id), "ip rule flush" + LOSS_TABLE);
    }
  }

  private static void run(List<String> wrapper, String command) throws IOException {
    Launcher.of(command.split(" ", -1)).wrapper(wrapper).run();
  }

  @Override
  public void close() {
    holders.values().forEach(ChildProcess::close);
  }
}
