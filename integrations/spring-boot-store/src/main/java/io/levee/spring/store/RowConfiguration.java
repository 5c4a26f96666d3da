package io.levee.spring.store;

import java.util.Objects;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.jdbc.metadata.CompositeDataSourcePoolMetadataProvider;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadata;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Keeps the jobs as rows, with the application's own pool and transaction manager. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(JdbcTemplate.class)
@ConditionalOnBean(DataSource.class)
final class RowConfiguration {

  /** The default size of HikariCP, for a pool that does not tell its size. */
  private static final int USUAL_POOL_SIZE = 10;

  @Bean
  @Lazy(false) // it adds a listener to the transaction manager, which is not thread-safe
  @DependsOnDatabaseInitialization
  RowJobs leveeJobs(
      ConfigurableListableBeanFactory beans,
      LeveeProperties properties,
      ConfigurableEnvironment environment) {
    DataSource source = primary(beans, DataSource.class);
    PlatformTransactionManager manager = primary(beans, PlatformTransactionManager.class);
    String named = properties.jobs().application();
    boolean temporary =
        !StringUtils.hasText(named) && ServiceDirectory.isTemporary(beans, environment);
    String application =
        temporary
            ? "test-" + JobIds.random()
            : Stream.of(named, environment.getProperty("spring.application.name"))
                .filter(StringUtils::hasText)
                .findFirst()
                .orElseGet(() -> mainClass(beans));
    Integer configured = properties.listener().maxConnections();
    IntSupplier maxConnections =
        () -> configured != null ? configured : Math.max(1, poolSize(beans, source) / 2);
    return new RowJobs(
        LeveeStoreAutoConfiguration.lazyStore(beans, "leveeJobs"),
        source,
        manager,
        new RowJobs.Settings(
            application, temporary, properties.jobs(), maxConnections, () -> directory(beans)));
  }

  private static String directory(ConfigurableListableBeanFactory beans) {
    return beans.getSingleton("leveeDirectory") instanceof ServiceDirectory directory
        ? directory.path().toString()
        : "the application's own MessageStore";
  }

  @Bean
  SmartInitializingSingleton leveeOtherManagers(
      RowJobs jobs, ConfigurableListableBeanFactory beans) {
    return () ->
        beans.getBeansOfType(PlatformTransactionManager.class).values().forEach(jobs::watch);
  }

  /** Also registers the dependency, so that the bean is closed after the jobs have stopped. */
  private static <T> T primary(ConfigurableListableBeanFactory beans, Class<T> type) {
    if (beans.getBeanProvider(type).getIfUnique() == null) {
      throw new IllegalStateException(
          "Levee needs one %s for its jobs, and the application has %s. Declare one as @Primary."
              .formatted(
                  type.getSimpleName(), Stream.of(beans.getBeanNamesForType(type)).toList()));
    }
    var bean = beans.resolveNamedBean(type);
    beans.registerDependentBean(bean.getBeanName(), "leveeJobs");
    return bean.getBeanInstance();
  }

  private static String mainClass(ConfigurableListableBeanFactory beans) {
    return Stream.of(beans.getBeanNamesForAnnotation(SpringBootConfiguration.class))
        .map(beans::getType)
        .filter(Objects::nonNull)
        .map(type -> ClassUtils.getUserClass(type).getName())
        .findFirst()
        .orElse("application");
  }

  private static int poolSize(ConfigurableListableBeanFactory beans, DataSource source) {
    String metadata = "org.springframework.boot.jdbc.metadata.DataSourcePoolMetadata";
    return ClassUtils.isPresent(metadata, beans.getBeanClassLoader())
        ? Pools.size(beans, source)
        : USUAL_POOL_SIZE;
  }

  /** Loaded only if the application has Spring Boot's JDBC module. */
  private static final class Pools {
    static int size(ConfigurableListableBeanFactory beans, DataSource source) {
      ObjectProvider<DataSourcePoolMetadataProvider> providers =
          beans.getBeanProvider(DataSourcePoolMetadataProvider.class);
      return Optional.ofNullable(
              new CompositeDataSourcePoolMetadataProvider(providers.stream().toList())
                  .getDataSourcePoolMetadata(source))
          .map(DataSourcePoolMetadata::getMax)
          .filter(max -> max > 0)
          .orElse(USUAL_POOL_SIZE);
    }
  }
}
