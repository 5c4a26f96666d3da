package io.levee.spring.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.levee.store.PropertyNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.jdbc.XADataSourceWrapper;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

final class StorePropertyCheckTest {

  /** Sets a name in capitals as an environment variable, and any other in a file. */
  private static void check(String key, Class<?>... beanTypes) {
    Map<String, Object> entry = Map.of(key, "secret");
    ConfigurableEnvironment environment = new AbstractEnvironment() {};
    environment
        .getPropertySources()
        .addFirst(
            key.matches("[A-Z_0-9]+")
                ? new SystemEnvironmentPropertySource("systemEnvironment", entry)
                : new MapPropertySource("a file", entry));
    ConfigurationPropertySources.attach(environment);
    DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    beans.registerSingleton("environment", environment);
    for (Class<?> type : beanTypes) {
      beans.registerBeanDefinition(type.getName(), new RootBeanDefinition(type));
    }
    new StorePropertyCheck().postProcessBeanFactory(beans);
  }

  private static void assertRefused(String key, String advice) {
    assertThatIllegalStateException()
        .as(key)
        .isThrownBy(() -> check(key))
        .withMessageContaining(advice)
        .withMessageNotContaining("secret");
  }

  private static List<String> metadata(String starter) throws IOException {
    Path file =
        Path.of("..", starter, "src/main/resources/META-INF/spring-configuration-metadata.json");
    return Pattern.compile("\"name\": \"(levee.+)\"")
        .matcher(Files.readString(file))
        .results()
        .map(name -> name.group(1))
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          levee.create-if-mising           | Did you mean 'levee.create-if-missing'?
          levee.listeners.backoff          | Did you mean 'levee.listener.backoff'?
          levee.takeover-after             | Did you mean 'levee.jobs.takeover-after'?
          LEVEE_JOBS_CREATE_TABLE          | Did you mean 'LEVEE_JOBS_CREATE_TABLES'?
          levee.colour                     | does not know the property 'levee.colour' in a file
          levee.datasource.maxConnections  | spring.datasource.hikari.maximum-pool-size
          LEVEE_DATASOURCE_MAX_CONNECTIONS | spring.datasource.hikari.maximum-pool-size
          levee.datasource.max-wait        | spring.datasource.hikari.connection-timeout
          LEVEE_ARCHIVE_DIRECTORY          | declare a StoreOptions bean
          levee.store-quotas[2].limit      | Only the broker starter
          spring.datasource.xa.properties.sslMode      | [properties.sslMode] have no effect
          spring.datasource.xa.data-source-class-name  | spring.datasource.url
          SPRING_DATASOURCE_XA_PROPERTIES_SERVERNAME   | hikari.data-source-properties
          """)
  void aPropertyWithoutEffectIsRefusedWithAdvice(String key, String advice) {
    assertRefused(key, advice);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "levee.listener.backoff[1]",
        "levee.jobs.takeoverAfter",
        "LEVEE_LISTENER_AUTOSTARTUP",
        "LEVEE_JAVA_OPTS",
        "LEVEE_JOBS_SERVICE_HOST",
        "LEVEE_DIRECTORY_PORT",
        "spring.datasource.hikari.maximum-pool-size"
      })
  void relaxedNamesAndThoseOfOtherProgramsPass(String key) {
    assertThatNoException().isThrownBy(() -> check(key));
  }

  @ParameterizedTest
  @ValueSource(classes = {JdbcDataSource.class, XADataSourceWrapper.class})
  void anApplicationWithItsOwnXaKeepsTheXaProperties(Class<?> bean) {
    assertThatNoException().isThrownBy(() -> check("spring.datasource.xa.properties.ssl", bean));
  }

  @Test
  void theMetadataAndTheManualListEveryProperty() throws IOException {
    List<String> bound =
        Stream.concat(
                Stream.of("levee.enabled"), PropertyNames.ofRecord("levee.", LeveeProperties.class))
            .filter(name -> !name.endsWith("[]"))
            .toList();

    assertThat(metadata("spring-boot-store")).containsExactlyInAnyOrderElementsOf(bound);
    String manual = Files.readString(Path.of("..", "..", "docs", "embed", "spring-service.md"));
    assertThat(Pattern.compile("(?m)^\\| `(levee\\.[a-z.-]+)` \\|").matcher(manual).results())
        .map(row -> row.group(1))
        .containsExactlyInAnyOrderElementsOf(bound);
  }

  @Test
  void everyOtherPropertyOfTheBrokerStarterIsNamedAsSuch() throws IOException {
    List<String> own = metadata("spring-boot-store");

    assertThat(metadata("spring-boot"))
        .filteredOn(name -> !own.contains(name))
        .isNotEmpty()
        .allSatisfy(name -> assertRefused(name, "Only the broker starter"));
  }
}
