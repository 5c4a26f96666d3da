package io.levee.compatibility.pin;

import io.levee.compatibility.LeveeCommand;
import io.levee.compatibility.fixture.Fixture;
import io.levee.leveldb.cluster.Replica;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaOptions;
import io.levee.testkit.process.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Observes the JSON of {@code levee cluster}, on a node that gains and loses a second one. */
final class ClusterResultPins {
  private static final String TIMEOUT = "--timeout=120";

  private ClusterResultPins() {}

  static List<String> results(Path scratch) throws IOException, InterruptedException {
    List<Peer> peers =
        Stream.of("a", "b").map(id -> new Peer(id, "127.0.0.1", Ports.free())).toList();
    String first = "--peers=" + peers.get(0);
    List<String> pins = new ArrayList<>();
    try (Replica a = start(scratch, "a", peers.subList(0, 1))) {
      a.awaitLeadership(Duration.ofMinutes(2)).orElseThrow().close();
      pins.addAll(cluster("transfer", "a", first, TIMEOUT));
      try (Replica b = start(scratch, "b", peers)) {
        pins.addAll(cluster("add", peers.get(1), first, TIMEOUT));
        pins.addAll(cluster("status", first, TIMEOUT));
        pins.addAll(cluster("verify", first, TIMEOUT));
        // Two members can spare neither.
        String refusal =
            LeveeCommand.runExpecting(1, "cluster", "prepare-stop", "b", first, TIMEOUT, "--json");
        pins.addAll(JsonPins.fields("cluster prepare-stop", refusal));
        pins.addAll(cluster("remove", b.status().nodeId(), first, TIMEOUT));
      }
    }
    pins.addAll(cluster("detach", scratch.resolve("a")));
    return pins;
  }

  private static Replica start(Path scratch, String id, List<Peer> peers) {
    return Replica.start(
        scratch.resolve(id), ReplicaOptions.of(id, ClusterOptions.of(peers)), Fixture.OPTIONS);
  }

  private static List<String> cluster(String command, Object... arguments) throws IOException {
    List<Object> words = new ArrayList<>(List.of("cluster", command));
    words.addAll(List.of(arguments));
    return JsonPins.result("cluster " + command, words.toArray());
  }
}
