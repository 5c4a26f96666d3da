package io.levee.cli.cluster;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.levee.cli.BranchStore;
import io.levee.cli.FileTree;
import io.levee.cli.Levee;
import io.levee.cli.Main;
import io.levee.cli.console.Exit;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.cluster.Leadership;
import io.levee.leveldb.cluster.Replica;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.ReplicaOptions;
import io.levee.store.cluster.TlsOptions;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The commands on the life of one cluster with TLS: seeded from a backup, grown, and detached. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
final class ClusterCommandTest {

  private static final String PASSWORD = "test secret";
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @TempDir private static Path root;
  private static final Map<String, Replica> running = new HashMap<>();
  private static Path keys;
  private static Path passwordFile;
  private static String a;
  private static String b;

  @BeforeAll
  static void prepare() throws Exception {
    keys = root.resolve("keys.p12");
    passwordFile = Files.writeString(root.resolve("password"), PASSWORD + "\r\n");
    String options =
        "-J-XX:TieredStopAtLevel=1 -genkeypair -keyalg EC -dname CN=test -ext san=ip:127.0.0.1 -storepass:env P -keystore keys.p12";
    assertThat(fork("keytool", Map.of("P", PASSWORD), List.of(options.split(" "))).status())
        .isZero();
    a = "a=127.0.0.1:" + Ports.free();
    b = "b=127.0.0.1:" + Ports.free();
    BranchStore seed = new BranchStore(root.resolve("a/store"));
    seed.prepare("in doubt");
    seed.open(store -> BranchStore.put(store, BranchStore.ORDERS, BranchStore.message("seeded")));
  }

  @AfterAll
  static void stopAll() {
    running.values().forEach(Replica::close);
  }

  @Test
  @Order(1)
  void aSeededNodeGetsASecondOne() throws Exception {
    start("a", root.resolve("a"), a);
    assertThat(cluster("status", "--timeout", 120).assertDone().lastLine()).isEqualTo("Healthy.");
    start("b", root.resolve("b"), a + "," + b);

    assertThat(cluster("add", b, "--json").assertDone().json().get("added").asText())
        .isEqualTo("b");
    send("a", "replicated");

    JsonNode status = cluster("status", "--timeout", 120, "--json").assertDone().json();
    assertThat(status.findValuesAsText("role")).containsExactly("LEADER", "FOLLOWER");
    assertDocumented(status);
    JsonNode verified = cluster("verify", "--json").assertDone().json();
    assertThat(verified.findValuesAsText("sha256")).hasSize(2);
    assertDocumented(verified);
    Levee.run("backup", root.resolve("b"), root.resolve("running backup")).assertDone();
    Path export = root.resolve("running.jsonl");
    Levee.run("export", root.resolve("b"), export, "--in-doubt", "rollback").assertDone();
    assertThat(export).content().contains("replicated");
    for (String source : List.of("a", "b", "running backup")) {
      assertThat(Levee.run("browse", root.resolve(source), "orders").assertDone().text())
          .contains("seeded", "replicated");
      Levee.run("check", root.resolve(source)).assertDone();
    }
    Levee.run("cluster", "detach", root.resolve("b"))
        .assertRefused(Exit.FAILED, root.resolve("b").toString());
  }

  @Test
  @Order(2)
  void theEnvironmentCanGiveAllSettings() throws Exception {
    Map<String, String> environment =
        Map.of(
            "LEVEE_PEERS", a,
            "LEVEE_KEY_STORE", keys.toString(),
            "LEVEE_KEY_STORE_PASSWORD", PASSWORD,
            "LEVEE_TRUST_STORE", keys.toString(),
            "LEVEE_TRUST_STORE_PASSWORD", PASSWORD);

    assertThat(
            forkLevee(CLASS_PATH, environment, "cluster", "status", "--timeout", "120")
                .assertDone()
                .text())
        .contains("2 members, leader a")
        .endsWith("Healthy.");
  }

  @Test
  @Order(3)
  void wrongSecuritySettingsAreExplained() {
    Levee.run("cluster", "status", "--peers", a).assertRefused(Exit.FAILED, "TLS");
    Levee.run(
            "cluster",
            "status",
            "--peers",
            a,
            "--key-store",
            keys,
            "--trust-store",
            keys,
            "--key-store-password-file",
            root.resolve("none"))
        .assertRefused(Exit.FAILED, "Cannot read the password file");
    Levee.Result asArgument = cluster("status", "--key-store-password", "s3cret");
    assertThat(asArgument.status()).isEqualTo(Exit.USAGE);
    assertThat(asArgument.err())
        .singleElement()
        .asString()
        .contains("LEVEE_KEY_STORE_PASSWORD")
        .doesNotContain("s3cret");
  }

  @Test
  @Order(4)
  void aMemberThatIsDownMakesTheStatusBad() {
    assertThat(cluster("transfer", "a", "--timeout", 120).assertDone().text())
        .isEqualTo("Node a is the leader.");
    running.remove("b").close();

    Levee.Result stop = cluster("prepare-stop", "a", "--json");
    assertThat(stop.status()).isEqualTo(Exit.BAD);
    assertThat(stop.text()).contains("\"safe\" : false", "\"majority\" : 2", "Node b is down");
    assertThat(cluster("prepare-stop", "b", "--dry-run", "--wait", "--timeout", 1).lastLine())
        .startsWith("Not safe to stop node b");
    cluster("prepare-stop", "x").assertRefused(Exit.FAILED, "no member 'x'");

    Levee.Result status = cluster("status");

    assertThat(status.status()).isEqualTo(Exit.BAD);
    assertThat(status.lastLine()).contains("node b is down");
    running.remove("a").close();
    cluster("status").assertRefused(Exit.FAILED, "No node answered");
    cluster("prepare-stop", "a").assertRefused(Exit.FAILED, "No node answered");
  }

  @Test
  @Order(5)
  void aStoppedNodeCanBeReadButNotChanged() throws Exception {
    Path node = root.resolve("b");
    Path export = root.resolve("export.jsonl");
    Path moved = root.resolve("moved");
    Map<Path, String> before = FileTree.state(node);

    Levee.run("check", node).assertDone();
    assertThat(Levee.run("browse", node, "orders").assertDone().text())
        .contains("seeded", "replicated");
    Levee.run("export", node, export, "--in-doubt", "rollback")
        .assertRefused(Exit.FAILED, "--rescue");
    assertThat(
            Levee.run("export", node, export, "--in-doubt", "rollback", "--rescue")
                .assertDone()
                .err())
        .asString()
        .contains("may lack confirmed commits");
    Levee.run("xa", "list", node).assertDone();
    Levee.run("purge", node, "orders", "--dry-run").assertDone();
    Path rescue = root.resolve("stopped backup");
    Levee.run("backup", node, rescue).assertRefused(Exit.FAILED, "--rescue");
    assertThat(
            List.of(
                Levee.run("backup", node, rescue, "--rescue"),
                Levee.run("backup", "--verify", rescue),
                Levee.run("stats", rescue),
                Levee.run("restore", rescue, root.resolve("restored"))))
        .allSatisfy(result ->
            assertThat(result.assertDone().err()).asString().contains("s before the rescue"));
    Levee.run("repair", node, "--to", root.resolve("repaired")).assertDone();
    for (Path directory : List.of(node, node.resolve("store"))) {
      for (String line :
          List.of(
              "delete DIR orders --selector true --yes",
              "move DIR orders --to other --all --yes",
              "purge DIR orders --yes",
              "dlq retry DIR --all --yes",
              "import FILE DIR",
              "shell DIR",
              "xa commit DIR --all --yes",
              "xa rollback DIR --all --yes",
              "xa forget DIR --all")) {
        Map<String, Object> paths = Map.of("DIR", directory, "FILE", export);
        Object[] words =
            Stream.of(line.split(" ")).map(word -> paths.getOrDefault(word, word)).toArray();
        Levee.run(words).assertRefused(Exit.FAILED, "levee cluster detach");
      }
    }

    assertThat(FileTree.state(node)).isEqualTo(before);
    assertThat(messages(node)).isEqualTo(2);
    assertSingleStore(root.resolve("restored"), 2);
    assertSingleStore(root.resolve("repaired"), 2);
    Files.move(node.resolve("store"), moved);
    Levee.run("xa", "commit", moved, "--all", "--yes")
        .assertRefused(Exit.FAILED, "node of a cluster");
    Files.move(moved, node.resolve("store"));
  }

  @Test
  @Order(6)
  void aConvertedNodeRejoinsAndBecomesASingleStore() throws Exception {
    Levee.run("convert", root.resolve("b"), "--to", "rocksdb").assertDone();
    start("a", root.resolve("a"), a + "," + b);
    start("b", root.resolve("b"), a + "," + b);
    cluster("status", "--timeout", 120).assertDone();
    assertThat(cluster("verify").assertDone().lastLine()).isEqualTo("All replicas are equal.");

    assertThat(cluster("remove", "a").assertDone().text()).contains("no longer a member");
    running.remove("a").close();
    send("b", "alone");
    running.remove("b").close();
    assertThatALossIsRefusedOrReported(root.resolve("b"), root.resolve("damaged b"));

    assertThat(
            Levee.run("cluster", "detach", root.resolve("b"), "--json")
                .assertDone()
                .json()
                .has("appliedEntries"))
        .isTrue();
    assertSingleStore(root.resolve("b"), 3);
  }

  private static void assertThatALossIsRefusedOrReported(Path node, Path copy) throws IOException {
    try (Stream<Path> files = Files.walk(node)) {
      for (Path file : files.toList()) {
        Path target = Files.copy(file, copy.resolve(node.relativize(file)));
        if (target.endsWith("levee.state")) {
          Files.write(target, new byte[9]);
        }
      }
    }

    Levee.run("cluster", "detach", copy).assertRefused(3, "Nothing was changed", "--accept-loss");

    var accepted = Levee.run("cluster", "detach", copy, "--accept-loss");
    assertThat(accepted.status()).isOne();
    assertThat(accepted.text()).contains("single store", "Commits may be lost");
  }

  @Test
  @Order(7)
  void theBackupOfARunningNodeSeedsANewCluster() throws Exception {
    Levee.run("restore", root.resolve("running backup"), root.resolve("new a")).assertDone();
    start("a", root.resolve("new a"), a + "," + b);
    start("b", root.resolve("new b"), a + "," + b);

    cluster("status", "--timeout", 120).assertDone();
    cluster("verify").assertDone();
    running.remove("b").close();

    assertThat(messages(root.resolve("new b"))).isEqualTo(2);
  }

  @Test
  @Order(8)
  void withoutTheReplicationJarsTheCommandSaysSo() throws Exception {
    String plain =
        Stream.of(CLASS_PATH.split(File.pathSeparator))
            .filter(entry -> !entry.matches(".*[-/\\\\](ratis|replication/target)[-/\\\\].*"))
            .collect(joining(File.pathSeparator));

    Levee.Result result = forkLevee(plain, Map.of(), "cluster", "status", "--peers", a);

    assertThat(result.status()).isEqualTo(Exit.FAILED);
    assertThat(result.text()).contains("levee cluster status: Replication is not installed.");
  }

  private static void start(String id, Path directory, String peers) {
    ClusterOptions cluster =
        ClusterOptions.of(peers).withTls(new TlsOptions(keys, PASSWORD, keys, PASSWORD));
    ReplicaOptions options =
        ReplicaOptions.of(id, cluster).withElectionTimeout(Duration.ofSeconds(3));
    running.put(id, Replica.start(directory, options, StoreOptions.DEFAULT));
  }

  private static void send(String leader, String body) throws InterruptedException {
    try (Leadership leadership = running.get(leader).awaitLeadership(LIMIT).orElseThrow()) {
      BranchStore.put(leadership.store(), BranchStore.ORDERS, BranchStore.message(body));
    }
  }

  private static Levee.Result cluster(Object... words) {
    List<Object> line = new ArrayList<>(List.of("cluster"));
    line.addAll(List.of(words));
    line.addAll(List.of("--peers", a, "--key-store", keys, "--trust-store", keys));
    line.addAll(List.of("--key-store-password-file", passwordFile));
    line.addAll(List.of("--trust-store-password-file", passwordFile));
    return Levee.run(line.toArray());
  }

  private static Levee.Result forkLevee(
      String classPath, Map<String, String> environment, String... words) throws Exception {
    List<String> line = new ArrayList<>(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    line.addAll(List.of("-cp", classPath, Main.class.getName()));
    line.addAll(List.of(words));
    return fork("java", environment, line);
  }

  /** Runs a program of the JDK. The result has both of its outputs as one. */
  private static Levee.Result fork(
      String program, Map<String, String> environment, List<String> words) throws Exception {
    Launcher launcher = Launcher.jdkTool(program).arguments(words).directory(root);
    environment.forEach(launcher::environment);
    ChildProcess process = launcher.start();
    process.closeInput();
    List<String> lines = process.readLines();
    return new Levee.Result(process.waitFor(), lines, List.of());
  }

  private static long messages(Path directory) throws IOException {
    return Levee.run("stats", directory, "--json").assertDone().json().get("messageCount").asLong();
  }

  /** It can be changed, and still has the branch that was in doubt in the seed. */
  private static void assertSingleStore(Path directory, int messages) throws IOException {
    Levee.run("xa", "commit", directory, "--all", "--yes").assertDone();
    assertThat(messages(directory)).isEqualTo(messages + 1);
  }

  private static void assertDocumented(JsonNode report) throws IOException {
    String page = Files.readString(Path.of("json-output.md")).split("\n## cluster\n", -1)[1];
    for (JsonNode object : List.of(report, report.get("nodes").get(0))) {
      object.fieldNames().forEachRemaining(field -> assertThat(page).contains("`" + field + "`"));
    }
  }
}
