package io.levee.spring.store;

import io.levee.narayana.Narayana;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.jdbc.DatabaseDriver;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.jdbc.datasource.AbstractDriverBasedDataSource;

/** Replaces Spring Boot's connection pool with one whose connections join the XA transaction. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(AbstractDriverBasedDataSource.class)
final class DatabaseConfiguration {

  static final String BOOT_4 = "org.springframework.boot.jdbc.autoconfigure.";
  static final String BOOT_3 = "org.springframework.boot.autoconfigure.jdbc.";

  @Bean
  @ConditionalOnBean(XADataSource.class)
  @ConditionalOnMissingBean
  XaDatabase leveeDeclaredDatabase(XADataSource source) {
    BeanWrapper properties = new BeanWrapperImpl(source);
    Object url = properties.isReadableProperty("url") ? properties.getPropertyValue("url") : null;
    return new XaDatabase(source, Objects.toString(url, null), null);
  }

  @Bean
  @Conditional(BootWouldConnect.class)
  @ConditionalOnMissingBean({DataSource.class, XADataSource.class})
  XaDatabase leveeDatabase(ConfigurableListableBeanFactory beans, Environment environment) {
    OptionalTypes types = new OptionalTypes(beans);
    Binder binder = Binder.get(environment);
    refuseOtherPools(binder);
    Map<String, String> settings =
        new HashMap<>(properties(binder, "spring.datasource.xa.properties"));
    String className =
        binder.bind("spring.datasource.xa.data-source-class-name", String.class).orElse(null);
    if (className == null
        || settings.isEmpty()
        || environment.containsProperty("spring.datasource.url")
        || bootBean(types, "JdbcConnectionDetails").isPresent()) {
      settings.computeIfAbsent("url", key -> setting(types, "getJdbcUrl", "determineUrl"));
      settings.computeIfAbsent("user", key -> setting(types, "getUsername", "determineUsername"));
      settings.computeIfAbsent(
          "password", key -> setting(types, "getPassword", "determinePassword"));
    } else { // xa.properties locate the database
      settings.computeIfAbsent(
          "user", key -> environment.getProperty("spring.datasource.username"));
      settings.computeIfAbsent(
          "password", key -> environment.getProperty("spring.datasource.password"));
    }
    XADataSource source =
        instantiate(types, className != null ? className : xaClassOf(settings.get("url")));
    new Binder(new MapConfigurationPropertySource(settings))
        .bind(
            "", Bindable.ofInstance(source), new NoUnboundElementsBindHandler(BindHandler.DEFAULT));
    return new XaDatabase(source, settings.get("url"), settings.get("password"));
  }

  @Bean
  @Primary
  @ConditionalOnBean(XaDatabase.class)
  @ConditionalOnMissingBean(
      value = DataSource.class,
      name = "dataSource",
      ignored = XADataSource.class)
  DataSource dataSource(Narayana narayana, XaDatabase database) {
    DerivableDataSource source = new DerivableDataSource(narayana.dataSource(database.source()));
    source.setUrl(database.url());
    source.setPassword(database.password());
    return source;
  }

  private static void refuseOtherPools(Binder binder) {
    for (String pool : List.of("hikari", "tomcat", "dbcp2", "oracleucp")) {
      Set<String> names = properties(binder, "spring.datasource." + pool).keySet();
      if (!names.isEmpty()) {
        throw new IllegalStateException(
            ("The spring.datasource.%s properties %s would have no effect, because Levee pools the"
                    + " connections. Replace them with levee.datasource.max-connections,"
                    + " levee.datasource.max-wait and the driver's spring.datasource.xa.properties.")
                .formatted(pool, names));
      }
    }
  }

  private static Map<String, String> properties(Binder binder, String prefix) {
    return binder.bind(prefix, Bindable.mapOf(String.class, String.class)).orElse(Map.of());
  }

  private static String setting(OptionalTypes types, String ofDetails, String ofProperties) {
    Optional<Object> details = bootBean(types, "JdbcConnectionDetails");
    return (String)
        (details.isPresent()
            ? OptionalTypes.call(details.get(), ofDetails)
            : OptionalTypes.call(
                bootBean(types, "DataSourceProperties")
                    .orElseThrow(
                        () ->
                            new IllegalStateException(
                                "Spring Boot's DataSourceAutoConfiguration is off. Declare an XADataSource bean, or exclude that class.")),
                ofProperties));
  }

  private static Optional<Object> bootBean(OptionalTypes types, String simpleName) {
    return types.bean(BOOT_4 + simpleName, BOOT_3 + simpleName);
  }

  private static String xaClassOf(String url) {
    String name = DatabaseDriver.fromJdbcUrl(url).getXaDataSourceClassName();
    if (name == null) {
      throw new IllegalStateException(
          ("No XADataSource is known for a %s URL. Set spring.datasource.xa.data-source-class-name."
                  + " With Testcontainers, use @ServiceConnection.")
              .formatted(url.replaceFirst("(jdbc:[^:]*).*", "$1")));
    }
    return name;
  }

  private static XADataSource instantiate(OptionalTypes types, String className) {
    Class<?> type =
        types
            .find(className)
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "Cannot find %s. Add the database's driver to the dependencies."
                            .formatted(className)));
    return BeanUtils.instantiateClass(type, XADataSource.class);
  }

  /** Matches if Spring Boot would create a {@code DataSource}. */
  static final class BootWouldConnect implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      List<String> excluded =
          ConditionEvaluationReport.get(context.getBeanFactory()).getExclusions();
      return new OptionalTypes(context.getBeanFactory())
          .find(BOOT_4 + "DataSourceAutoConfiguration", BOOT_3 + "DataSourceAutoConfiguration")
          .filter(type -> !excluded.contains(type.getName()))
          .isPresent();
    }
  }
}
