package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.ActiveMQConnectionFactory;

/**
 * Installs the chart as the manual says, and does what Kubernetes does in an update, after a lost
 * volume and when the number of pods changes, while a client sends. {@link ChartClusterIT} starts
 * it in new namespaces.
 */
final class RollingRestart {

  private static final String PASSWORD = "${not} #{a} \\$(placeholder)";
  private static final String JVM = "-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private final Path directory;
  private final Path home;
  private final Map<Integer, Pod> pods = new TreeMap<>();
  private final PodNetwork network;
  private Manifest release;
  private Manifest set;

  private RollingRestart(Path directory) throws Exception {
    this.directory = directory;
    home = directory.resolve("image/opt/activemq");
    buildImage();
    createSecret();
    Files.writeString(
        directory.resolve("values.yaml"),
        """
        electionTimeoutMillis: 3000
        extraEnv: [{name: ACTIVEMQ_OPTS_MEMORY, value: "%s"}]
        """
            .formatted(JVM));
    render("replicas=3");
    Files.writeString(
        Files.createDirectory(directory.resolve("config")).resolve("activemq.xml"),
        release.configuration());
    network = new PodNetwork(directory);
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    try {
      new RollingRestart(directory).run();
    } catch (Exception | AssertionError e) {
      System.out.println(new Terminal(directory, directory).run("tail -n 80 mq-*.log").out());
      e.printStackTrace(System.out);
      System.exit(1);
    }
    System.exit(0);
  }

  private void render(String value) throws Exception {
    release =
        Manifest.render(home, "-f %s --set %s".formatted(directory.resolve("values.yaml"), value));
    set = release.object("StatefulSet", "mq").at("spec");
  }

  private void buildImage() throws Exception {
    Installation installation = Installation.make(directory);
    installation.addLevee(Zip.BROKER_REPLICATION);
    Files.createDirectories(home.getParent());
    Files.move(installation.home(), home);
    new Terminal(home, home).output("touch conf/activemq.xml && sh levee/deploy/prepare-image");
  }

  private void createSecret() throws Exception {
    ManualPage deploy = ManualPage.in(home, "kubernetes.md");
    String keytool = ManualPage.in(home, "replication.md").example("hosts=");
    new Terminal(directory, directory)
        .output(
            String.join(
                "\n",
                "set -e; export PATH=\"$JAVA_HOME/bin:$PATH\" JAVA_TOOL_OPTIONS='" + JVM + "'",
                "export CA_PASSWORD=another PASSWORD='" + PASSWORD + "'",
                deploy.example("pods=").replace("mq-2", "mq-2 mq-3 mq-4"),
                keytool.substring(keytool.indexOf('\n')),
                deploy.example("names="),
                deploy.example("mkdir"),
                "mkdir mq-client-tls && cp secret/password mq-client-tls",
                "cp clients.p12 mq-client-tls/keystore.p12",
                "chmod 440 secret/* mq-client-tls/* && chmod 755 secret mq-client-tls"));
    System.setProperty("javax.net.ssl.trustStore", directory + "/client-trust.p12");
    System.setProperty("javax.net.ssl.trustStorePassword", "changeit");
    Path login = Files.createDirectory(directory.resolve("mq-login"));
    Files.writeString(login.resolve("username"), "app");
    Files.writeString(login.resolve("password"), PASSWORD);
  }

  private void run() throws Exception {
    install();
    String url = ManualPage.in(home, "kubernetes.md").example("failover:");
    SteadySender sender =
        new SteadySender(
            url.replace(")", ",ssl://mq-3.messaging:61617,ssl://mq-4.messaging:61617)"),
            "app",
            PASSWORD);
    sender.start();
    sender.awaitProgress();
    try (Connection anonymous =
        new ActiveMQConnectionFactory("ssl://%s.messaging:61617".formatted(name(leader())))
            .createConnection()) {
      assertThatThrownBy(anonymous::start).isInstanceOf(JMSSecurityException.class);
    }

    loseVolumeOf(leader());
    sender.awaitProgress();
    backUp();

    grow();
    update(sender);
    stopTwoOfFive(sender);
    shrink();
    update(sender);

    System.out.println(sender.stopAndReceiveAll());
    System.out.print(exec("levee", "cluster", "status", "--timeout", "300"));
    System.out.print(exec("levee", "cluster", "verify"));
    assertThat(exec("levee", "stats", "data/levee")).contains("snapshot of the running store");
    uninstall();
  }

  /** Replaces the three pods that have the previous peer list. */
  private void update(SteadySender sender) throws Exception {
    exec("levee", "cluster", "transfer", name(2), "--timeout", "300");
    await().atMost(LIMIT).until(() -> leader() == 2);
    int handovers = 0;
    for (int ordinal = 2; ordinal >= 0; ordinal--) {
      handovers += replace(ordinal) ? 1 : 0;
      sender.awaitProgress();
    }
    assertThat(handovers).isPositive();
  }

  private void backUp() throws Exception {
    String example =
        ManualPage.in(home, "kubernetes.md").example("kubectl -n messaging exec mq-0 --");
    exec(words(example.lines().findFirst().orElseThrow().replace(" &&", "")));
    System.out.print(exec("levee", "backup", "--verify", "data/backup"));
  }

  private void grow() throws Exception {
    render("replicas=5");
    create(3);
    create(4);
    String example =
        ManualPage.in(home, "kubernetes.md")
            .example(
                "helm upgrade mq levee/deploy/chart -n messaging --reuse-values --set replicas=5");
    for (int ordinal : List.of(3, 4)) {
      await()
          .atMost(LIMIT)
          .until(() -> pods.get(ordinal).log().contains("The broker is a standby"));
    }
    for (String line : example.lines().skip(1).toList()) {
      System.out.print(exec(words(line)));
    }
    awaitAvailable();
  }

  /** The command of a line with {@code kubectl exec}. */
  private static String[] words(String line) {
    return line.substring(line.indexOf(" -- ") + " -- ".length()).split(" ", -1);
  }

  /** As many as the disruption budget allows. */
  private void stopTwoOfFive(SteadySender sender) throws Exception {
    exec("levee", "cluster", "transfer", name(4), "--timeout", "300");
    assertThat(delete(4)).contains("has handed the leadership", "Safe to stop");
    assertThat(delete(3)).contains("Safe to stop");
    sender.awaitProgress();
    assertThat(exec("sh", "-c", "levee cluster prepare-stop mq-1; [ $? = 1 ]"))
        .contains("Not safe", "mq-3 is down", "mq-4 is down");
    create(3);
    create(4);
    System.out.print(
        exec("levee", "cluster", "prepare-stop", "mq-1", "--wait", "--timeout", "300"));
    awaitAvailable();
  }

  private void shrink() throws Exception {
    for (int ordinal : List.of(4, 3)) {
      System.out.print(exec("levee", "cluster", "remove", name(ordinal), "--timeout", "300"));
      pods.remove(ordinal).kill();
      network.detach(name(ordinal));
    }
    render("replicas=3");
  }

  /** No hook may wait for the other pods, whether they go before it or at the same time. */
  private void uninstall() throws Exception {
    List<FutureTask<String>> stops = new ArrayList<>();
    int last = leader();
    for (int ordinal : pods.keySet()) {
      if (ordinal != last) {
        stops.add(new FutureTask<>(pods.get(ordinal)::terminate));
      }
    }
    stops.forEach(stop -> new Thread(stop, "kubelet").start());
    for (FutureTask<String> stop : stops) {
      System.out.print(stop.get());
    }
    assertThat(delete(last)).contains("Not safe");
    System.out.println("All pods have stopped.");
  }

  /** Returns the output of the pod's hook. */
  private String delete(int ordinal) throws Exception {
    String hook = pods.remove(ordinal).terminate();
    network.detach(name(ordinal));
    return hook;
  }

  /** The last pod is late, as when its image is still being pulled. */
  private void install() throws Exception {
    for (int ordinal = 0; ordinal < set.number("replicas"); ordinal++) {
      Manifest selector = release.object("Service", name(ordinal)).at("spec", "selector");
      assertThat(selector.text("statefulset.kubernetes.io/pod-name")).isEqualTo(name(ordinal));
    }
    for (int ordinal = 0; ordinal < 5; ordinal++) {
      network.addService(name(ordinal) + ".messaging", ordinal);
    }
    create(0);
    create(1);
    for (Pod pod : pods.values()) {
      await().atMost(LIMIT).until(() -> !pod.isReadyFor(0) && pod.answers("/live"));
      await().atMost(LIMIT).until(() -> pod.log().contains("The broker is a standby"));
    }
    Instant enough = Instant.now().plusSeconds(10);
    while (Instant.now().isBefore(enough)) {
      assertThat(pods.values()).as("pods that lack a peer").noneMatch(pod -> pod.isReadyFor(0));
      Thread.sleep(100);
    }
    create(2);
    awaitAvailable();
    for (Pod pod : pods.values()) {
      assertThat(pod.commandLine()).contains("activemq.jar").doesNotContain(PASSWORD);
      assertThat(pod.log()).doesNotContain(PASSWORD, "UnknownHostException");
      assertThat(pod.answers("/metrics")).isTrue();
    }
    System.out.println("All pods are ready, and " + name(leader()) + " leads.");
  }

  /** Returns whether the pod was the leader. */
  private boolean replace(int ordinal) throws Exception {
    boolean led = leader() == ordinal;
    String hook = delete(ordinal);
    assertThat(hook).contains("Safe to stop");
    if (led) {
      assertThat(hook).contains("has handed the leadership");
    }
    create(ordinal);
    awaitAvailable();
    System.out.printf("Replaced %s, %s.%n", name(ordinal), led ? "the leader" : "a standby");
    return led;
  }

  private void loseVolumeOf(int ordinal) throws Exception {
    pods.get(ordinal).kill();
    network.detach(name(ordinal));
    Files.move(container(ordinal).dataVolume(), directory.resolve("lost"));
    render("rejoinEmpty=true");
    create(ordinal);
    awaitAvailable();
    render("rejoinEmpty=false");
    System.out.printf("Killed %s, the leader, and replaced its volume.%n", name(ordinal));
  }

  private void create(int ordinal) throws Exception {
    String host =
        "%s.%s.messaging.svc.cluster.local".formatted(name(ordinal), set.text("serviceName"));
    pods.put(ordinal, new Pod(container(ordinal), network.attach(name(ordinal), ordinal, host)));
  }

  private void awaitAvailable() {
    int seconds = set.number("minReadySeconds");
    await()
        .atMost(LIMIT)
        .until(() ->
            pods.values().stream().filter(pod -> pod.isReadyFor(seconds)).count() == pods.size());
  }

  private int leader() {
    return await()
        .atMost(LIMIT)
        .until(
            () -> pods.keySet().stream().filter(key -> pods.get(key).answers("/active")).toList(),
            active -> active.size() == 1)
        .get(0);
  }

  /** As {@code kubectl exec mq-0}. */
  private String exec(String... command) throws Exception {
    Path output = directory.resolve("exec");
    int status = container(0).start(List.of(command), output).waitFor();
    assertThat(status).as(Files.readString(output)).isZero();
    return Files.readString(output);
  }

  private Container container(int ordinal) {
    return new Container(directory, name(ordinal), release);
  }

  private static String name(int ordinal) {
    return "mq-" + ordinal;
  }

  /** Sends numbered persistent messages until it is told to stop. No send may fail. */
  private static final class SteadySender {

    private static final String QUEUE = "steady";

    private final Connection connection;
    private final AtomicInteger sent = new AtomicInteger();
    private final FutureTask<Duration> sending = new FutureTask<>(this::send);
    private volatile boolean stopped;

    SteadySender(String url, String user, String password) throws JMSException {
      connection = new ActiveMQConnectionFactory(url).createConnection(user, password);
    }

    void start() {
      new Thread(sending, "sender").start();
    }

    private Duration send() throws Exception {
      Session session = connection.createSession();
      MessageProducer producer = session.createProducer(session.createQueue(QUEUE));
      long longest = 0;
      while (!stopped) {
        long began = System.nanoTime();
        producer.send(session.createTextMessage("message " + sent.get()));
        longest = Math.max(longest, System.nanoTime() - began);
        sent.incrementAndGet();
        Thread.sleep(10);
      }
      return Duration.ofNanos(longest);
    }

    void awaitProgress() throws Exception {
      int goal = sent.get() + 50;
      await().atMost(Duration.ofMinutes(2)).until(() -> sent.get() >= goal || sending.isDone());
      if (sending.isDone()) {
        sending.get(); // throws what the send threw
      }
    }

    /** Stops, and receives every confirmed message once and in order. Returns a summary. */
    String stopAndReceiveAll() throws Exception {
      stopped = true;
      Duration longest = sending.get();
      connection.start();
      Session session = connection.createSession();
      MessageConsumer consumer = session.createConsumer(session.createQueue(QUEUE));
      for (int number = 0; number < sent.get(); number++) {
        TextMessage message = (TextMessage) consumer.receive(60_000);
        assertThat(message).as("message %d", number).isNotNull();
        assertThat(message.getText()).isEqualTo("message " + number);
      }
      assertThat(consumer.receive(2000)).isNull();
      connection.close();
      return "Received all %d messages once, in order. The longest send took %d ms."
          .formatted(sent.get(), longest.toMillis());
    }
  }
}
