package io.levee.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.testkit.process.Launcher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MonitorAddressTest {

  @Test
  void failedStartFreesThePort(@TempDir Path directory) throws Exception {
    Http http = Http.onFreePort();
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDirectory(Files.createFile(directory.resolve("file")).toFile());
    adapter.setMonitorAddress(String.valueOf(http.port()));

    assertThatThrownBy(adapter::start).hasMessageContaining("file");
    assertThat(Http.isFree(http.port())).isTrue();
  }

  static final class Start {
    static void main(String[] arguments) throws Exception {
      LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
      adapter.setDirectory(Path.of(arguments[0]).toFile());
      adapter.setMonitorAddress(arguments[1]);
      adapter.start();
      adapter.stop();
    }
  }

  @Test
  void trimmedRuntimeIsToldWhichModuleToAdd(@TempDir Path directory) throws Exception {
    Launcher broker =
        Launcher.testJvm(List.of("--limit-modules=java.se"), Start.class)
            .arguments(directory.toString(), String.valueOf(Http.onFreePort().port()));

    assertThatThrownBy(broker::run).hasMessageContaining("needs the module jdk.httpserver");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "65536", "on", "host:", ":9161", "http://host:9161", "::1:9161"})
  void invalidAddressIsRefused(String address) {
    assertThatThrownBy(() -> new LeveePersistenceAdapter().setMonitorAddress(address))
        .hasMessageStartingWith("monitorAddress must be a port")
        .hasMessageEndingWith("'" + address + "'");
  }
}
