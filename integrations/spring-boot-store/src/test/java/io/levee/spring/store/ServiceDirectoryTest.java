package io.levee.spring.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.test.context.support.TestPropertySourceUtils;

final class ServiceDirectoryTest {

  private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
  private final StandardEnvironment environment = new StandardEnvironment();

  @TempDir Path path;

  private ServiceDirectory at(Path directory) throws IOException {
    return ServiceDirectory.of(directory.toString(), beans, environment);
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void otherUsersCannotReadANewDirectory() throws IOException {
    Path service = path.resolve("data/levee");

    at(service).openStore(StoreOptions.DEFAULT).close();

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(service)))
        .endsWith("---");
  }

  @Test
  void aDirectoryInUseAndABareStoreAreRefused() throws IOException {
    try (MessageStore first = at(path).openStore(StoreOptions.DEFAULT)) {
      assertThatThrownBy(() -> at(path).openStore(StoreOptions.DEFAULT))
          .hasMessageContaining(path + " is in use");
      assertThatThrownBy(() -> at(path.resolve("store"))).hasMessageContaining("is itself a store");
      assertThat(first.status().failure()).isEmpty();
    }
  }

  @Test
  void aBackupIsNotTakenForABrokers() throws IOException {
    Path service = path.resolve("service");
    at(service).openStore(StoreOptions.DEFAULT).close();

    assertThat(BrokerLayout.brokerOf(service)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"broker", "lock", "replica.properties"})
  void aBrokersDirectoryIsRefused(String file) throws IOException {
    Files.createFile(path.resolve(file));

    assertThatThrownBy(() -> at(path)).hasMessageContaining("belongs to a broker");
  }

  @Test
  void aTestUsesOnlyADirectoryThatItNamesItself() throws IOException {
    beans.registerSingleton(ServiceDirectory.TEST_MARKER, true);
    ServiceDirectory temporary = at(path);
    temporary.openStore(StoreOptions.DEFAULT.withArchive(path.resolve("archive"))).close();
    temporary.close();
    assertThat(path).isEmptyDirectory();
    assertThat(temporary.path()).doesNotExist();

    TestPropertySourceUtils.addInlinedPropertiesToEnvironment(environment, "levee.directory=set");
    try (ServiceDirectory named = at(path)) {
      named.openStore(StoreOptions.DEFAULT).close();
    }
    assertThat(path.resolve("store")).exists();
  }

  @Test
  void createIfMissingFalseOpensOnlyAnExistingStore() throws IOException {
    StoreOptions options =
        new Binder(new MapConfigurationPropertySource(Map.of("levee.create-if-missing", "false")))
            .bind("levee", LeveeProperties.class)
            .get()
            .storeOptions();

    assertThatThrownBy(() -> at(path).openStore(options))
        .hasMessageContainingAll("DIRECTORY_UNUSABLE", "createIfMissing=true");
    assertThat(path).isEmptyDirectory();

    at(path).openStore(options.withCreateIfMissing(true)).close();
    at(path).openStore(options).close();
  }
}
