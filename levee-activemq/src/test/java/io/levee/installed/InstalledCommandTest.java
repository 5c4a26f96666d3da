package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The command from each zip, outside the source tree and in a path with a space. */
@Tag("slow")
final class InstalledCommandTest {

  @TempDir private Path directory;

  private Terminal standalone(Zip zip) throws IOException {
    Path place = directory.resolve("my tools");
    zip.unpackInto(place);
    return new Terminal(directory, place.resolve(zip.notices()).resolve("bin/levee"));
  }

  @Test
  void theStandaloneZipRunsTheShell() throws Exception {
    Terminal terminal = standalone(Zip.CLI.forThisPlatform());

    assertThat(terminal.output("levee --version")).matches("levee \\d\\S+\n");
    terminal.output(
        "echo 'DEFINE NAMESPACE n; USE NAMESPACE n; DEFINE DATABASE d; USE DATABASE d;"
            + " DEFINE TOPIC audit;' | levee shell data");
    assertThat(terminal.output("levee stats data --json")).contains("audit");

    Terminal.Result replicated = terminal.run("levee demo --replicas 3");
    assertThat(replicated.status()).isEqualTo(3);
    assertThat(replicated.err()).hasLineCount(1).contains("Replication is not installed");
  }

  @Test
  void theStandaloneZipRunsTheDemo() throws Exception {
    assertThat(standalone(Zip.CLI.forThisPlatform()).output("levee demo --messages 300"))
        .endsWith("sent=300 received=300 lost=0 duplicated=0\n");
  }

  @Test
  void theRocksDbVariantRunsOnRocksDb() throws Exception {
    Terminal terminal = standalone(Zip.CLI_ROCKSDB);
    assertThat(terminal.output("levee demo --messages 50 --kills 0 --index rocksdb --directory d"))
        .endsWith("sent=50 received=50 lost=0 duplicated=0\n");
    assertThat(terminal.output("cat d/store/OPTIONS-*")).contains("rocksdb_version");
  }

  @Test
  @EnabledOnOs(OS.LINUX) // macOS decodes arguments as UTF-8 in every locale
  void whatTheLocaleCannotDecodeIsRefused() throws Exception {
    Terminal terminal = standalone(Zip.CLI);
    String name = "name=$(printf 'gr\\303\\274n'); export LC_ALL=C; ";

    assertRefused(terminal.run(name + "levee shell \"$name\""), "the argument 'gr??n'");
    assertRefused(
        terminal.run(name + "mkdir $name; (cd $name; levee shell d); s=$?; rmdir $name; exit $s"),
        "the working directory");
    String utf8 = "export LC_ALL=C.UTF-8; ";
    assertRefused(terminal.run(utf8 + "levee shell $(printf 'gr\\374n')"), "the argument 'gr?n'");
    assertThat(terminal.run(utf8 + "levee stats $(printf 'x\\357\\277\\275')").status())
        .as("a replacement character that was typed is a name like any other")
        .isEqualTo(3);
    assertThat(directory).isDirectoryNotContaining("glob:**/gr*");
  }

  private static void assertRefused(Terminal.Result result, String what) {
    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains("Cannot decode " + what);
  }

  /** The steps of rollback.md. Where the tests run as root, the broker is another user. */
  @Test
  void theBrokerZipTakesABacklogBackToKahaDb() throws Exception {
    Installation installation = Installation.withLevee(directory);
    Terminal terminal = installation.terminal();
    Configuration levee = Configuration.released().onFreeLocalPorts();

    installation.configure(levee);
    try (InstalledBroker broker = InstalledBroker.start(installation)) {
      String url = broker.url();
      terminal.output("seq 3 | levee send --file - --lines --queue 'over openwire' --url " + url);
    }
    if (installation.runsAsNobody()) {
      assertThat(terminal.run("levee export levee --kahadb back").err())
          .contains("\n  sudo -u ", "/the broker/bin/levee' export levee --kahadb back\n");
    }
    terminal.output(installation.leveeAsOwner() + " export levee --kahadb back");

    installation.configure(levee.withKahaDb(installation.data().resolve("back")));
    try (InstalledBroker broker = InstalledBroker.start(installation)) {
      broker.assertReceives(List.of("1", "2", "3"));
    }
  }
}
