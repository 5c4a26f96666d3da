package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an operator gets, and that it is no more than ActiveMQ lacks. */
final class ArchiveTest {

  private static Set<String> exportsOfTheInstallation() throws IOException {
    Set<String> names = new TreeSet<>();
    for (Path jar : ActiveMq.BUILT.jars().values()) {
      names.addAll(exports(Archive.read(jar).files()));
    }
    return names;
  }

  /** What a class loader looks up in a jar: its packages, resources and service files. */
  private static Set<String> exports(List<String> files) {
    Set<String> names = new TreeSet<>();
    for (String name : files) {
      if (name.startsWith("META-INF/") && !name.matches("META-INF/(services|native)/.*")) {
        continue;
      }
      if (!name.endsWith(".class")) {
        names.add(name);
      } else if (name.contains("/")) {
        names.add(name.substring(0, name.lastIndexOf('/')).replace('/', '.'));
      }
    }
    return names;
  }

  private static List<String> names(Zip zip) throws IOException {
    return zip.read().files().stream()
        .map(name -> name.replaceFirst("-[0-9][^/]*\\.jar", ".jar"))
        .sorted()
        .toList();
  }

  @Test
  void theBrokerGetsOurJarsAndTheEngineAndNothingOfTheCommand() throws IOException {
    assertThat(names(Zip.BROKER))
        .filteredOn(name -> !name.matches("levee/(docs|docs/reference|lib|licences)/[^/]+"))
        .containsExactly(
            "bin/levee",
            "bin/levee.bat",
            "conf/activemq-from-kahadb.xml",
            "conf/activemq-levee.xml",
            "levee/CHANGELOG.md",
            "levee/LICENSE",
            "levee/NOTICE",
            "levee/NOTICE-monitor",
            "levee/SECURITY.md",
            "levee/completion.bash",
            "levee/deploy/Containerfile",
            "levee/deploy/activemq.service",
            "levee/deploy/check-security",
            "levee/deploy/prepare-image",
            "levee/deploy/prepare-stop",
            "levee/deploy/run-broker",
            "levee/monitor/alerts.yml",
            "levee/monitor/grafana-dashboard.json",
            "levee/monitor/haproxy.cfg",
            "lib/extra/levee-dtx.jar",
            "lib/extra/levee-jms-adapter.jar",
            "lib/extra/levee-monitor.jar",
            "lib/extra/levee-store-api.jar",
            "lib/extra/levee-store-engine.jar",
            "lib/extra/levee-store-leveldb.jar",
            "lib/extra/levee-store-log.jar",
            "lib/extra/leveldbjni-all.jar");
  }

  /** A service account must be able to run what root has built. */
  @ParameterizedTest
  @ValueSource(strings = {"store-api", "engines/api", "engines/leveldb", "store-leveldb"})
  void aJarWithAModuleDescriptorIsReadableByOtherUsers(String module) throws IOException {
    try (Stream<Path> files = Files.list(Path.of("..", module, "target"))) {
      List<Path> jars = files.filter(file -> file.toString().endsWith(".jar")).toList();

      assertThat(jars)
          .isNotEmpty()
          .allSatisfy(jar ->
              assertThat(Files.getPosixFilePermissions(jar))
                  .contains(PosixFilePermission.OTHERS_READ));
    }
  }

  @Test
  void theBrokersZipHoldsTheCommandsJarsOnceAndTheMonitor() throws IOException {
    assertThat(jars(Zip.BROKER))
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(jars(Zip.CLI).stream(), Stream.of("levee-monitor.jar")).toList());
  }

  @ParameterizedTest
  @EnumSource(names = {"BROKER", "CLI"})
  void onlyTheVariantHoldsRocksDb(Zip plain) throws IOException {
    String lib = plain == Zip.BROKER ? "lib/extra/" : plain.notices() + "lib/";
    List<String> without = names(plain);

    assertThat(without).noneMatch(name -> name.contains("rocksdb"));
    assertThat(names(plain.withRocksDb()))
        .containsAll(without)
        .filteredOn(name -> name.endsWith(".jar") && !without.contains(name))
        .containsExactly(lib + "levee-store-rocksdb.jar", lib + "rocksdbjni.jar");
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"BROKER_REPLICATION", "BROKER_ACTIVEMQ5"})
  void noOtherZipHoldsRatis(Zip zip) throws IOException {
    assertThat(jars(zip)).isNotEmpty().noneMatch(name -> name.contains("ratis"));
  }

  @Test
  void theReplicationVariantAddsRatisAndItsConfigurationToTheRocksDbVariant() throws IOException {
    List<String> single = names(Zip.BROKER_ROCKSDB);

    assertThat(names(Zip.BROKER_REPLICATION))
        .containsAll(single)
        .contains("lib/extra/ratis-server.jar", "levee/deploy/chart/Chart.yaml")
        .filteredOn(name -> !single.contains(name) && !name.startsWith("lib/extra/ratis-"))
        .filteredOn(name -> !name.startsWith("levee/deploy/chart/"))
        .containsExactly(
            "conf/activemq-replicated.xml",
            "conf/log4j2-replication.properties",
            "levee/NOTICE-replication",
            "lib/extra/levee-store-ratis.jar");
  }

  private static List<String> jars(Zip zip) throws IOException {
    return names(zip).stream()
        .filter(name -> name.endsWith(".jar"))
        .map(name -> name.substring(name.lastIndexOf('/') + 1))
        .toList();
  }

  /** Two versions of one class in one class loader: which of them runs would be chance. */
  @Test
  void noPackageOrResourceOfItIsInAnInstallationAlready() throws IOException {
    Set<String> ours = new TreeSet<>();
    Archive largest = Zip.BROKER_REPLICATION.read();
    for (String file : largest.files()) {
      if (file.startsWith("lib/")) {
        ours.addAll(exports(largest.filesOf(file)));
      }
    }
    // Spring has this file too. Only BlockHound reads it, and that merges all copies.
    ours.remove("META-INF/services/reactor.blockhound.integration.BlockHoundIntegration");
    assertThat(ours)
        .contains("io.levee.activemq", "org.fusesource.leveldbjni", "org.rocksdb")
        .contains("org.apache.ratis.server", "ratis-version.properties")
        .doesNotContainAnyElementsOf(exportsOfTheInstallation());
  }

  @ParameterizedTest
  @EnumSource
  void theNoticesNameEveryLicenceAndEveryLibrary(Zip zip) throws IOException {
    Archive archive = zip.read();
    List<String> files = archive.files();
    String notices =
        files.stream()
            .filter(name -> name.startsWith(zip.notices() + "NOTICE"))
            .map(archive::text)
            .collect(Collectors.joining());
    Set<String> licences = matches("licences/\\S+\\.txt", notices);
    Set<String> libraries = matches("(?m)(?<=^  )[a-z][\\w.-]+", notices);

    assertThat(files.stream().filter(name -> name.contains("licences/")))
        .map(name -> name.substring(zip.notices().length()))
        .containsExactlyInAnyOrderElementsOf(licences);
    assertThat(jars(zip))
        .filteredOn(jar -> !jar.startsWith("levee-"))
        .allMatch(jar -> libraries.stream().anyMatch(jar::startsWith));
  }

  private static Set<String> matches(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .collect(Collectors.toSet());
  }
}
