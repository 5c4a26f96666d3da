package io.levee.installed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/**
 * A broker that ActiveMQ's own launcher has started in a process of its own. The process may write
 * its data directory and nothing else: where the tests run as root, it usually runs as another
 * user.
 */
final class InstalledBroker implements AutoCloseable {

  private static final Duration START = Duration.ofMinutes(2);
  private static final Pattern STARTED = Pattern.compile("Apache ActiveMQ .* started\n");
  private static final String STOPPING = ") is shutting down";
  private static final List<String> JVM_OPTIONS =
      List.of("-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  private final Process process;
  private final Path output;

  private InstalledBroker(Process process, Path output) {
    this.process = process;
    this.output = output;
  }

  /** Starts the installation's broker, and returns when it takes connections. */
  static InstalledBroker start(Installation installation) throws IOException {
    return start(installation, "activemq.xml");
  }

  /** Starts a broker with another configuration than the usual one. */
  static InstalledBroker start(Installation installation, String configuration) throws IOException {
    return launch(installation, configuration).awaitStarted();
  }

  /** Returns this broker when it takes connections. */
  InstalledBroker awaitStarted() {
    try {
      await().atMost(START).until(this::isStartedOrGone);
      if (!process.isAlive()) {
        throw new IOException("the broker ended with " + process.exitValue());
      }
      return this;
    } catch (Throwable e) {
      close();
      throw new AssertionError("the broker does not start: " + console(), e);
    }
  }

  /** Starts the process without waiting, since a standby takes no connections. */
  static InstalledBroker launch(Installation installation, String configuration)
      throws IOException {
    Path data = installation.data();
    return spawn(installation, command(installation.home(), data, "xbean:" + configuration));
  }

  /** Starts it with a script that takes {@code bin/activemq}'s variables, without waiting. */
  static InstalledBroker launchScript(Installation installation, Path script, String... variables)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "-i",
                "PATH=" + System.getenv("PATH"),
                "JAVA_HOME=" + System.getProperty("java.home"),
                "ACTIVEMQ_DATA=" + installation.data(),
                "ACTIVEMQ_OPTS_MEMORY=" + String.join(" ", JVM_OPTIONS)));
    command.addAll(List.of(variables));
    command.add(script.toString());
    return spawn(installation, command);
  }

  private static InstalledBroker spawn(Installation installation, List<String> program)
      throws IOException {
    Path data = installation.data();
    List<String> command = new ArrayList<>();
    if (installation.runsAsNobody()) {
      command.addAll(
          List.of(
              "setpriv",
              "--reuid=" + Installation.NOBODY,
              "--regid=" + Installation.NOBODY,
              "--clear-groups"));
    }
    command.addAll(program);
    Path output = Files.createTempFile(data.getParent(), "console", ".log");
    Process process =
        new ProcessBuilder(command)
            .directory(data.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly)); // tests cut short
    return new InstalledBroker(process, output);
  }

  /** What {@code bin/activemq start} runs, without its script. */
  private static List<String> command(Path home, Path data, String broker) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM_OPTIONS);
    command.add("-Dactivemq.home=" + home);
    command.add("-Dactivemq.base=" + home);
    command.add("-Dactivemq.conf=" + home.resolve("conf"));
    command.add("-Dactivemq.data=" + data);
    command.add("-Djava.io.tmpdir=" + data.resolve("tmp"));
    command.addAll(List.of("-jar", home.resolve("bin/activemq.jar").toString(), "start", broker));
    return command;
  }

  private boolean isStartedOrGone() throws IOException {
    return !process.isAlive() || STARTED.matcher(console()).find();
  }

  /** Whether the launcher's current broker takes connections. */
  boolean isActive() {
    String current = sinceLastRestart();
    return process.isAlive() && STARTED.matcher(current).find() && !current.contains(STOPPING);
  }

  /** Whether the broker has begun to stop, and the launcher has not replaced it yet. */
  boolean isStopping() {
    return process.isAlive() && sinceLastRestart().contains(STOPPING);
  }

  private String sinceLastRestart() {
    String all = console();
    return all.substring(Math.max(0, all.lastIndexOf("Restarting broker")));
  }

  /** All that it has printed. */
  String console() {
    try {
      return Files.readString(output, UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Where it takes connections of {@code scheme}. */
  URI address(String scheme) throws IOException {
    Matcher line =
        Pattern.compile("Listening for connections at: (" + scheme + "://\\S+)").matcher(console());
    if (!line.find()) {
      throw new AssertionError("no connector for " + scheme + ": " + console());
    }
    return URI.create(line.group(1));
  }

  /** Its OpenWire URL on the loopback address. */
  String url() throws IOException {
    return "tcp://127.0.0.1:" + address("tcp").getPort();
  }

  /** Sends each text over OpenWire, on a new connection. */
  void send(List<String> texts) throws Exception {
    JmsClient client = JmsClient.overOpenWire(address("tcp"));
    for (String text : texts) {
      client.send(text);
    }
    client.close();
  }

  /** Receives these texts in order over OpenWire, and nothing else. */
  void assertReceives(List<String> texts) throws Exception {
    JmsClient client = JmsClient.overOpenWire(address("tcp"));
    for (String text : texts) {
      assertThat(client.awaitMessage()).isEqualTo(text);
    }
    assertThat(client.take()).isNull();
    client.close();
  }

  /** A connection to its management beans, as a program on the same machine gets it. */
  @SuppressWarnings("BanJNDI") // the address comes from the process that was started here
  JMXConnector management() throws Exception {
    VirtualMachine machine = VirtualMachine.attach(String.valueOf(process.pid()));
    try {
      return JMXConnectorFactory.connect(new JMXServiceURL(machine.startLocalManagementAgent()));
    } finally {
      machine.detach();
    }
  }

  /** Returns the Prometheus metrics of the broker whose monitor has {@code port}. */
  static String metrics(int port) throws IOException {
    try (InputStream in =
        URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  /** The arguments of the process. */
  String[] arguments() {
    return process.info().arguments().orElseThrow();
  }

  /** Sends SIGTERM, and returns the exit status. */
  int terminate() {
    process.destroy();
    return awaitExit();
  }

  int awaitExit() {
    await().atMost(START).until(() -> !process.isAlive());
    return process.exitValue();
  }

  /** Ends the process with SIGKILL, and waits until it is gone. */
  void kill() {
    process.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    kill();
  }
}
