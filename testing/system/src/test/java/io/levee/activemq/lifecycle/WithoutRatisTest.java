package io.levee.activemq.lifecycle;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.BrokerSetups;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker in a JVM of its own, whose class path lacks the replication module and Ratis. */
@Tag("slow")
final class WithoutRatisTest {

  @Test
  void aSingleBrokerStartsAndAReplicatedOneSaysWhatIsMissing(@TempDir Path directory)
      throws Exception {
    String classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(entry -> !entry.matches(".*(store-ratis|engines.ratis|apache.ratis).*"))
            .collect(joining(File.pathSeparator));
    Path output = directory.resolve("output");
    List<String> options =
        List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", BrokerSetups.LOG_TO_CONSOLE);
    Launcher launcher = Launcher.java(classPath, options, WithoutRatisTest.class);
    ChildProcess process = launcher.arguments(directory.toString()).outputTo(output).start();
    try (process) {
      assertThat(process.endsWithin(TestBroker.LIMIT)).isTrue();
    }

    assertThat(output)
        .content()
        .containsSubsequence(
            "The single broker has run.", "Replication is not installed", "levee-store-ratis");
    assertThat(process.waitFor()).isOne();
    assertThat(directory.resolve("replicated")).doesNotExist();
  }

  /** The child's side. */
  public static void main(String[] args) throws Exception {
    TestBroker.levee(Path.of(args[0])).start().stop();
    System.out.println("The single broker has run.");
    new TestCluster(Path.of(args[0]), "replicated").start();
  }
}
