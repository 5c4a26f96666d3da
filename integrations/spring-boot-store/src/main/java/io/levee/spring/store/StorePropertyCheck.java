package io.levee.spring.store;

import io.levee.store.PlainText;
import io.levee.store.PropertyNames;
import io.levee.store.PropertyNames.Source;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Fails the start on a property that would have no effect, before any bean is created. A typo would
 * otherwise switch off a safeguard such as {@code levee.create-if-missing} unnoticed.
 */
final class StorePropertyCheck implements BeanFactoryPostProcessor {

  /** The settings of a broker's store that a {@code StoreOptions} bean can make here. */
  private static final List<String> BROKER_STORE =
      List.of(
          "archive.backlog",
          "archive.directory",
          "archive.limit",
          "archive.retention",
          "scrub-interval-millis",
          "scrub-rate");

  private static final List<String> BROKER_ONLY =
      List.of(
          "allow-jmx-admin",
          "allow-plaintext",
          "broker.connectors",
          "broker.connectors[]",
          "broker.name",
          "broker.scheduler",
          "client-inactivity-timeout-millis",
          "election-timeout-millis",
          "key-store",
          "key-store-password",
          "node-id",
          "other-broker",
          "peers",
          "raft-log-retention",
          "replication-bind-address",
          "store-quotas",
          "store-quotas[].limit",
          "trust-store",
          "trust-store-password");

  /** An application with one of these beans has XA of its own. */
  private static final List<String> XA_TYPES =
      List.of(
          "javax.sql.XADataSource",
          "org.springframework.boot.jdbc.XADataSourceWrapper",
          "org.springframework.transaction.jta.JtaTransactionManager");

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    if (beans.containsBeanDefinition(LeveeStoreAutoConfiguration.BROKER_STARTER)) {
      return; // the start fails for a better reason
    }
    ConfigurableEnvironment environment =
        beans.getBean("environment", ConfigurableEnvironment.class);
    List<String> unknown =
        names()
            .check(
                environment.getPropertySources().stream()
                    .flatMap(StorePropertyCheck::sources)
                    .toList());
    if (!unknown.isEmpty()) {
      throw new IllegalStateException(
          String.join(" ", unknown)
              + " Correct or remove each name; Levee's spring-service.md lists the properties. Give"
              + " the application's own settings another prefix.");
    }
    if (new OptionalTypes(beans).find("org.springframework.jdbc.core.JdbcTemplate").isPresent()) {
      refuseUnreadXaProperties(beans, environment);
      refuseLoneXaDataSource(beans);
    }
  }

  private static PropertyNames names() {
    Map<String, String> refused = new HashMap<>();
    String pool = "The application has its own pool: set spring.datasource.hikari.%s instead.";
    refused.put("datasource.max-connections", pool.formatted("maximum-pool-size"));
    refused.put("datasource.max-wait", pool.formatted("connection-timeout, in milliseconds,"));
    String broker = "Only the broker starter, levee-spring-boot-starter, knows it.";
    BROKER_ONLY.forEach(name -> refused.put(name, broker));
    BROKER_STORE.forEach(name ->
        refused.put(name, broker + " Here, declare a StoreOptions bean with that setting."));
    return new PropertyNames(
        Stream.concat(Stream.of("enabled"), PropertyNames.ofRecord("", LeveeProperties.class))
            .toList(),
        refused);
  }

  /** They may hold TLS settings or the database's address, and Spring Boot's pool ignores them. */
  private static void refuseUnreadXaProperties(
      ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment) {
    OptionalTypes types = new OptionalTypes(beans);
    Set<String> names =
        Binder.get(environment)
            .bind("spring.datasource.xa", Bindable.mapOf(String.class, String.class))
            .orElse(Map.of())
            .keySet();
    if (!names.isEmpty()
        && XA_TYPES.stream()
            .flatMap(name -> types.find(name).stream())
            .allMatch(type -> namesOf(type, beans).isEmpty())) {
      throw new IllegalStateException(
          ("The spring.datasource.xa properties %s have no effect, because the application does not"
                  + " use XA. Put the database's address into spring.datasource.url, move the"
                  + " driver's other settings to spring.datasource.hikari.data-source-properties"
                  + " under the driver's own names, and remove the rest.")
              .formatted(PlainText.of(names.toString())));
    }
  }

  /** Such a bean switches Spring Boot's pool off, so the jobs would not be in the database. */
  private static void refuseLoneXaDataSource(ConfigurableListableBeanFactory beans) {
    List<String> names = namesOf(XADataSource.class, beans);
    if (!names.isEmpty() && namesOf(DataSource.class, beans).isEmpty()) {
      throw new IllegalStateException(
          ("The application has the XADataSource bean %s but no DataSource, and a job is a row in a"
                  + " plain transaction. Replace that bean by a DataSource, or remove it and set"
                  + " spring.datasource.url.")
              .formatted(PlainText.of(names.toString())));
    }
  }

  private static List<String> namesOf(Class<?> type, ConfigurableListableBeanFactory beans) {
    return List.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false));
  }

  private static Stream<Source> sources(PropertySource<?> source) {
    if (source instanceof CompositePropertySource composite) {
      return composite.getPropertySources().stream().flatMap(StorePropertyCheck::sources);
    }
    boolean variables = source instanceof SystemEnvironmentPropertySource;
    return source instanceof EnumerablePropertySource<?> all
        ? Stream.of(
            new Source(all.getName(), variables, List.of(all.getPropertyNames()), all::getProperty))
        : Stream.empty();
  }
}
