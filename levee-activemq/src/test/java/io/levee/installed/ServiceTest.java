package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The systemd unit, and the script with which it and the image start the broker. */
@Tag("slow")
final class ServiceTest {

  private static final String UNIT = "levee/deploy/activemq.service";

  @TempDir Path directory;

  @Test
  void systemdAcceptsTheUnit() throws Exception {
    Terminal.assumeInstalled("systemd-analyze");
    Zip.BROKER.unpackInto(directory);
    String unit = Files.readString(directory.resolve(UNIT));
    Files.writeString(
        directory.resolve("activemq.service"), unit.replace("/opt/activemq", directory.toString()));

    Terminal.Result result =
        new Terminal(directory, directory).run("systemd-analyze verify ./activemq.service");

    assertThat(result.status()).as(result.err()).isZero();
    assertThat(result.err()).as("an unknown setting is only a warning").doesNotContain("activemq");
  }

  @Test
  void sigtermClosesTheStoreAndCountsAsSuccess() throws Exception {
    Installation installation = Installation.withLevee(directory);
    installation.configure(Configuration.released().onFreeLocalPorts());
    Files.writeString(
        installation.home().resolve("bin/setenv"),
        "JAVACMD=auto; ACTIVEMQ_OPTS=\"$ACTIVEMQ_OPTS_MEMORY -Downer=\\\"a * b\\\"\"");

    try (InstalledBroker broker = run(installation).awaitStarted()) {
      assertThat(broker.arguments()).contains("-Xmx512m", "-Downer=a * b");
      assertThat(broker.terminate()).hasToString(setting(installation, "SuccessExitStatus"));
      assertThat(broker.console()).containsPattern("Apache ActiveMQ .* is shutdown");
    }
    try (InstalledBroker broker = run(installation).awaitStarted()) {
      assertThat(broker.console()).contains("last stop: clean");
    }
  }

  @Test
  void theStopCommandAsksOnlyForARunningNodeAndFindsItsSettings() throws Exception {
    Zip.BROKER.unpackInto(directory);
    String line = setting(directory, "ExecStop");
    assertThat(line).as("a failure does not fail the unit").startsWith("-");
    String stop = line.substring(1).replace("/opt/activemq/", "");
    Files.writeString(
        directory.resolve("bin/levee"),
        "#!/bin/sh\nprintf '%s\\n' \"$*\" \"$LEVEE_KEY_STORE_PASSWORD\" \"$LEVEE_TRUST_STORE\"");
    Terminal terminal = new Terminal(directory, directory);
    assertThat(terminal.output(stop)).as("a single broker").isEmpty();

    terminal.output(
        "mkdir -p data/levee; echo node=b=mq2:61700 > data/levee/replica.properties;"
            + " touch conf/levee-node.p12");
    Files.writeString(
        directory.resolve("conf/credentials.properties"),
        "levee.keyStorePassword = a\\\\b $(c) *\r\n#levee.keyStorePassword=old\n");

    assertThat(terminal.output(stop))
        .contains("prepare-stop --peers b=mq2:61700 ", " -- b\na\\b $(c) *\n", "/conf/levee-trust");
    assertThat(terminal.output("LEVEE_NODE_ID=c LEVEE_PEERS=c=h:1 LEVEE_TRUST_STORE=/t " + stop))
        .contains("--peers c=h:1 ", " -- c\n", "\n/t\n");
    assertThat(terminal.output("EXIT_CODE=exited " + stop)).as("it has exited").isEmpty();
  }

  @Test
  void aFailedStartEndsTheProcess() throws Exception {
    Installation installation = Installation.withLevee(directory);
    installation.configure(
        new Configuration(Configuration.released().onFreeLocalPorts().text().replace("1gb", "x")));

    try (InstalledBroker broker = run(installation)) {
      assertThat(broker.awaitExit()).isOne();
      assertThat(broker.console()).contains("diskReserve");
    }
  }

  @Test
  void aMissingDataDirectoryIsNotCreated() throws Exception {
    Path home = Installation.withLevee(directory).home();

    Terminal.Result result = new Terminal(home, home).run("levee/deploy/run-broker");

    assertThat(result.status()).isOne();
    assertThat(result.err()).contains("/data is not a directory", "Create or mount it");
    assertThat(home.resolve("data")).doesNotExist();
  }

  private static InstalledBroker run(Installation installation) throws Exception {
    Path script = Path.of("/opt/activemq").relativize(Path.of(setting(installation, "ExecStart")));
    return InstalledBroker.launchScript(installation, installation.home().resolve(script));
  }

  private static String setting(Installation installation, String name) throws Exception {
    return setting(installation.home(), name);
  }

  private static String setting(Path home, String name) throws Exception {
    Properties unit = new Properties();
    try (var text = Files.newBufferedReader(home.resolve(UNIT))) {
      unit.load(text);
    }
    return unit.getProperty(name);
  }
}
