package io.levee.installed;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How {@code bin/levee} finds its jars and Java. The Java here only prints how it was called. */
@Tag("slow")
final class LauncherTest {

  @TempDir private Path directory;
  private Path home;
  private Terminal terminal;

  @BeforeEach
  void unpack() throws IOException {
    home = directory.toRealPath().resolve("the broker");
    Zip.BROKER.unpackInto(home);
    terminal = new Terminal(directory, home.resolve("bin/levee"));
  }

  @Test
  void javaComesFromSetenvThenJavacmdThenJavaHomeThenThePath() throws Exception {
    for (String name : new String[] {"path", "home", "cmd", "set env"}) {
      java(name, "26.0.1");
    }
    String path = "export PATH=\"$PWD/path/bin:$PATH\"; ";
    String all = path + "export JAVA_HOME=home JAVACMD=cmd/bin/java; levee";

    assertThat(terminal.output(path + "unset JAVA_HOME; levee")).startsWith("path\n");
    assertThat(terminal.output(path + "export JAVA_HOME=home; levee")).startsWith("home\n");
    assertThat(terminal.output(all)).startsWith("cmd\n");
    Files.writeString(
        home.resolve("bin/setenv"), "echo noise\nJAVACMD=auto\nJAVA_HOME='set env'\n");
    assertThat(terminal.output(all)).startsWith("set env\n");
  }

  @Test
  void onlyActiveMq5TakesItsJavaFromBinEnv() throws Exception {
    terminal.output("cd 'the broker'; mkdir data; touch bin/activemq.jar");
    for (String name : new String[] {"env", "setenv"}) {
      java(name, "25");
      Files.writeString(home.resolve("bin").resolve(name), "JAVA_HOME=" + name);
    }
    String runBroker = "'the broker/levee/deploy/run-broker'";

    assertThat(terminal.output("levee")).startsWith("setenv\n");
    assertThat(terminal.output(runBroker)).startsWith("setenv\n");
    Files.createFile(home.resolve("lib/activemq-broker-5.19.7.jar"));
    assertThat(terminal.output("levee")).startsWith("env\n");
    assertThat(terminal.output(runBroker)).startsWith("env\n");
  }

  @Test
  void argumentsPassUnchangedThroughAChainOfLinks() throws Exception {
    java("jdk", "25");
    String links =
        "mkdir 'a b'; ln -s 'the broker/bin' bin; ln -s ../bin/levee 'a b/l'; ln -s 'a b/l' l; ";

    assertThat(terminal.output(links + "JAVA_HOME=jdk ./l 'x  y' '' '*'"))
        .contains("\n" + home + "/levee/lib/*:" + home + "/lib/extra/levee-")
        .contains("-Dsun.net.inetaddr.ttl=5\n--enable-native-access=ALL-UNNAMED\n")
        .contains("\n--sun-misc-unsafe-memory-access=allow\n-Xmx256m\n")
        .endsWith("\nio.levee.cli.Main\nx  y\n\n*\n");
  }

  @Test
  void everyJarThatAZipAddsToTheBrokerIsOnTheClassPath() throws Exception {
    Zip.BROKER_REPLICATION.unpackInto(home, REPLACE_EXISTING);
    java("jdk", "25");

    try (Stream<Path> jars = Files.list(home.resolve("lib/extra"))) {
      assertThat(terminal.output("export JAVA_HOME=jdk; levee").split("[:\n]"))
          .containsAll(jars.map(Path::toString).toList());
    }
  }

  @Test
  void whatCannotRunIsExplainedInOneLine() throws Exception {
    java("old", "1.8.0_402");
    java("21", "21.0.1");

    assertFails("export JAVA_HOME=none; levee stats", "none/bin/java was not found");
    assertFails("export JAVA_HOME=old; levee stats", "is older than Java 25");
    assertFails("export JAVA_HOME=21; levee stats", "is older than Java 25");
    assertFails("levee perf list", "source tree");
    assertFails("cp \"$LEVEE\" copy; ./copy stats", "link to bin/levee instead of copying it");
  }

  @Test
  void runBrokerRefusesAnOlderJava() throws Exception {
    java("21", "21.0.1");

    Terminal.Result result = terminal.run("JAVA_HOME=21 'the broker/levee/deploy/run-broker'");

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.err()).hasLineCount(1).contains("is older than Java 25", "Set JAVA_HOME");
  }

  @Test
  void olderJarsAreNamedButNotTheSecondAdapterForActiveMq5() throws Exception {
    java("jdk", "25");
    terminal.output(
        "cd 'the broker'; cp lib/extra/levee-jms-adapter-* levee/lib; touch lib/extra/levee-orders-0.1.jar");
    assertThat(terminal.run("export JAVA_HOME=jdk; levee").err()).isEmpty();

    Path command = Files.createFile(home.resolve("levee/lib/levee-cli-1.1.0.jar"));
    Path index = Files.createFile(home.resolve("lib/extra/levee-store-rocksdb-1.0.0.jar"));
    Terminal.Result result = terminal.run("export JAVA_HOME=jdk; levee");

    assertThat(result.status()).isZero();
    assertThat(result.err())
        .contains("mixed versions")
        .endsWith(":\n  " + command + "\n  " + index + "\n");
  }

  private void assertFails(String line, String message) throws Exception {
    Terminal.Result result = terminal.run(line);
    assertThat(result.status()).isEqualTo(3);
    assertThat(result.err()).hasLineCount(1).startsWith("levee: ").contains(message);
  }

  private void java(String name, String version) throws IOException {
    Path java = Files.createDirectories(directory.resolve(name).resolve("bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' '" + name + "' \"$@\"\n");
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.writeString(directory.resolve(name + "/release"), "JAVA_VERSION=\"" + version + "\"\n");
  }
}
