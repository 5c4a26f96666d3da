package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What an operator gets, and that it is no more than ActiveMQ lacks. */
final class ArchiveTest {

  private static Set<String> packagesOfTheInstallation() throws IOException {
    Set<String> packages = new TreeSet<>();
    for (Path jar : Installation.published()) {
      packages.addAll(Archive.read(Files.newInputStream(jar)).packages());
    }
    return packages;
  }

  @Test
  void itHoldsOurJarsAndTheEngineAndWhatIsToBeRead() throws IOException {
    Stream<String> names = Archive.released().files().keySet().stream();
    assertThat(names.map(name -> name.replaceFirst("-[0-9].*\\.jar", ".jar")))
        .containsExactly(
            "conf/activemq-from-kahadb.xml",
            "conf/activemq-levee.xml",
            "levee/INSTALL.md",
            "levee/LICENSE",
            "levee/NOTICE",
            "levee/OPERATIONS.md",
            "levee/docs/broker-log-topics.md",
            "levee/docs/commands.md",
            "levee/docs/configure.md",
            "levee/docs/install.md",
            "levee/docs/monitor.md",
            "levee/docs/operate.md",
            "levee/docs/troubleshoot.md",
            "levee/licences/hawtjni-runtime.txt",
            "levee/licences/leveldb.txt",
            "levee/licences/leveldbjni.txt",
            "levee/licences/snappy.txt",
            "lib/extra/levee-dtx.jar",
            "lib/extra/levee-jms-adapter.jar",
            "lib/extra/levee-store-api.jar",
            "lib/extra/levee-store-engine.jar",
            "lib/extra/levee-store-leveldb.jar",
            "lib/extra/leveldbjni-all.jar");
  }

  /** Two versions of one class in one class loader: which of them runs would be chance. */
  @Test
  void noPackageOfItIsInAnInstallationAlready() throws IOException {
    assertThat(Archive.released().packagesOfJars())
        .contains("io.levee.activemq", "org.fusesource.leveldbjni")
        .doesNotContainAnyElementsOf(packagesOfTheInstallation());
  }

  @Test
  void theNoticeNamesEveryLicence() throws IOException {
    Archive archive = Archive.released();
    List<String> named = new ArrayList<>();
    Pattern.compile("licences/\\S+\\.txt")
        .matcher(archive.text("levee/NOTICE"))
        .results()
        .map(MatchResult::group)
        .forEach(name -> named.add("levee/" + name));
    assertThat(archive.files().keySet().stream().filter(name -> name.contains("licences/")))
        .containsExactlyInAnyOrderElementsOf(named);
  }
}
