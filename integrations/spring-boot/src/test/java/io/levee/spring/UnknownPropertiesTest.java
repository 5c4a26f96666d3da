package io.levee.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

final class UnknownPropertiesTest {

  private static List<String> reports(PropertySource<?> source) {
    ConfigurableEnvironment environment = new AbstractEnvironment() {};
    environment.getPropertySources().addFirst(source);
    return BrokerPropertyCheck.unknownIn(environment);
  }

  private static List<String> inFile(String key) {
    return reports(new MapPropertySource("a file", Map.of(key, "secret")));
  }

  private static List<String> asVariable(String key) {
    return reports(new SystemEnvironmentPropertySource("systemEnvironment", Map.of(key, "secret")));
  }

  @ParameterizedTest
  @CsvSource({
    "levee.disk-reserv, levee.disk-reserve",
    "levee.dsikReserve, levee.disk-reserve",
    "levee.disk.reserve, levee.disk-reserve",
    "LEVEE_DISK_RESERVE, levee.disk-reserve",
    "levee.archive.dir, levee.archive.directory",
    "levee.dir, levee.directory",
    "levee.broker.directory, levee.directory",
    "levee.enable, levee.enabled",
    "levee.broker-name, levee.broker.name",
    "levee.connectors, levee.broker.connectors",
    "levee.broker.connector[0], levee.broker.connectors",
    "levee.election-timeout, levee.election-timeout-millis",
    "levee.keystore-pasword, levee.key-store-password",
    "levee.locker.fail-if-lockd, levee.locker.fail-if-locked"
  })
  void aMistypedPropertyIsReportedWithTheLikelyName(String typed, String meant) {
    assertThat(inFile(typed))
        .containsExactly(
            "Levee does not know the property '%s' in a file. Did you mean '%s'?"
                .formatted(typed, meant));
  }

  @ParameterizedTest
  @CsvSource({
    "LEVEE_DISK_RESERV, LEVEE_DISK_RESERVE",
    "LEVEE_DIRECTROY, LEVEE_DIRECTORY",
    "LEVEE_BROKERNAME, LEVEE_BROKER_NAME",
    "LEVEE_ELECTION_TIMEOUT, LEVEE_ELECTION_TIMEOUT_MILLIS"
  })
  void aMistypedVariableIsReportedWithTheLikelyVariable(String typed, String meant) {
    assertThat(asVariable(typed)).singleElement().asString().endsWith("mean '" + meant + "'?");
    assertThat(asVariable(meant)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "levee.diskReserve",
        "levee.disk_reserve",
        "levee.broker.connectors[1]",
        "levee.store-quotas[0].queue",
        "levee.storeQuotas[1].perDestination",
        "levee.use-lock",
        "levee.locker.lock-acquire-sleep-interval",
        "levee.purge-recovered-xa-transaction-strategy",
        "levee.listener.backoff[1]",
        "leveeing.depth",
        "levee-shop.port"
      })
  void relaxedNamesAndOtherPrefixesAreNotReported(String key) {
    assertThat(inFile(key)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LEVEE_DISKRESERVE",
        "LEVEE_BROKER_CONNECTORS_0",
        "LEVEE_BROKER_CONNECTORS_0_",
        "LEVEE_STOREQUOTAS_0_PERDESTINATION",
        "LEVEE_JAVA_OPTS",
        "LEVEE_STORE",
        "LEVEE_SERVICE_HOST",
        "LEVEE_PORT",
        "LEVEE_BROKER_USER",
        "LEVEE_BROKER_PASSWORD",
        "LEVEE_BROKER_KEY_STORE_PASSWORD",
        "LEVEE_BROKER_TRUST_STORE",
        "LEVEE_CLIENT_HOST",
        "LEVEE_VERSION",
        "LEVEE_ARCHIVE_DIRECTORY",
        "LEVEE_LISTENER_MAX_CONNECTIONS",
        "LEVEE_REPLICATION_BIND_ADDRESS_PORT",
        "LEVEE_PORT_61616_TCP_ADDR"
      })
  void relaxedAndUnrelatedVariablesAreNotReported(String key) {
    assertThat(asVariable(key)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "levee.create-if-missing, levee.create-if-missing levee.createIfMissing levee.create_if_missing"
        + " LEVEE.CREATE-IF-MISSING levee.createifmissing levee.create.if.missing levee_create-if-missing"
        + " LEVEE_CREATE_IF_MISSING LEVEE_CREATEIFMISSING LEVEE_CREATE_IFMISSING levee_createifmissing"
        + " levee_create_if_missing LEVEE__CREATEIFMISSING levee.create-if-missing[0]",
    "levee.store-quotas[1].per-destination, levee.storeQuotas[1].perDestination"
        + " levee.store-quotas.1.per-destination levee.store-quotas[a].per-destination"
        + " levee.store-quotas.per-destination LEVEE_STOREQUOTAS_1_PERDESTINATION"
        + " LEVEE_STORE_QUOTAS_1_PER_DESTINATION",
    "levee.broker.connectors[12], levee.broker.connectors[12] levee.broker.connectors.12"
        + " LEVEE_BROKER_CONNECTORS_12 LEVEE_BROKER_CONNECTORS_12_ levee.broker.connectors12"
  })
  void aSpellingIsAcceptedOnlyIfSpringBootBindsIt(String name, String spellings) {
    for (String key : spellings.split(" ", -1)) {
      Map<String, Object> entry = Map.of(key, "1");
      for (PropertySource<?> source :
          List.of(
              new MapPropertySource("a file", entry),
              new SystemEnvironmentPropertySource("systemEnvironment", entry))) {
        boolean bound =
            new Binder(ConfigurationPropertySource.from(source)).bind(name, String.class).isBound();
        // Outside a file's "levee." only near misses are reported, and an indexed name is none.
        if (bound || key.startsWith("levee.") || !name.contains("[")) {
          assertThat(reports(source).isEmpty()).as("%s in %s", key, source).isEqualTo(bound);
        }
      }
    }
  }

  @Test
  void aPropertyWithoutALikelyNameIsStillReported() {
    assertThat(inFile("levee.colour")).singleElement().asString().endsWith("in a file.");
    assertThat(inFile("levee.$%[")).hasSize(1);
    assertThat(inFile("levee.store-quotas[0].limt")).hasSize(1);
  }

  @Test
  void aSystemPropertyIsReportedOnlyIfItIsMistyped() {
    Map<String, Object> set = Map.of("levee.seed", "1", "levee.disk-reserv", "1gb");

    assertThat(reports(new MapPropertySource("systemProperties", set)))
        .singleElement()
        .asString()
        .endsWith("mean 'levee.disk-reserve'?");
  }

  @Test
  void leveesSystemPropertiesWorkOnlyAsSuch() {
    String key = "levee.network.mount";
    assertThat(inFile(key)).singleElement().asString().contains("-D" + key);
    System.setProperty(key, "false");
    try {
      assertThat(reports(new MapPropertySource("systemProperties", Map.of(key, "false"))))
          .isEmpty();
    } finally {
      System.clearProperty(key);
    }
  }

  @Test
  void aNameThatAPlaceholderUsesIsNotReported() {
    Map<String, Object> set = Map.of("LEVEE_NODE", "a", "LEVEE_NODE_ID", "${LEVEE_NODE:b}");

    assertThat(asVariable("LEVEE_NODE")).hasSize(1);
    assertThat(reports(new SystemEnvironmentPropertySource("systemEnvironment", set))).isEmpty();
  }

  @Test
  void anEmptyYamlHeadingIsNotReported() {
    assertThat(reports(new MapPropertySource("a file", Map.of("levee.archive", "")))).isEmpty();
    assertThat(inFile("levee.archive")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"spring-boot", "spring-boot-store"})
  void everyPropertyInTheMetadataIsKnown(String starter) throws IOException {
    String metadata =
        Files.readString(
            Path.of(
                "..", starter, "src/main/resources/META-INF/spring-configuration-metadata.json"));

    assertThat(Pattern.compile("\"name\": \"(.+)\"").matcher(metadata).results())
        .isNotEmpty()
        .allSatisfy(name -> assertThat(inFile(name.group(1))).isEmpty());
  }
}
