package io.levee.spring.store;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.narayana.Narayana;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.time.Duration;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * Opens the store in {@code levee.directory}, and makes Spring's transactions span it and the
 * database of {@code spring.datasource.*}. Spring Boot applies this class automatically, unless
 * {@code levee.enabled} is {@code false}.
 *
 * <p>An application's own bean replaces the {@link StoreOptions}, {@link MessageStore}, {@link
 * Narayana}, {@code XADataSource}, {@code DataSource}, transaction manager, {@link
 * PayloadConverter} or {@link QueueTemplate}. The start fails if it would not commit together with
 * the store.
 */
@AutoConfiguration(
    afterName = LeveeStoreAutoConfiguration.BROKER_STARTER,
    beforeName = {
      DatabaseConfiguration.BOOT_4 + "DataSourceAutoConfiguration",
      DatabaseConfiguration.BOOT_3 + "DataSourceAutoConfiguration",
      DatabaseConfiguration.BOOT_4 + "DataSourceTransactionManagerAutoConfiguration",
      DatabaseConfiguration.BOOT_3 + "DataSourceTransactionManagerAutoConfiguration",
      TransactionConfiguration.BOOT_4 + "TransactionAutoConfiguration",
      TransactionConfiguration.BOOT_3 + "TransactionAutoConfiguration"
    })
@ConditionalOnBooleanProperty(name = "levee.enabled", matchIfMissing = true)
@EnableConfigurationProperties(LeveeProperties.class)
@Import({
  DatabaseConfiguration.class,
  TransactionConfiguration.class,
  MetersConfiguration.class,
  HealthRegistrar.class
})
public final class LeveeStoreAutoConfiguration {

  static final String BROKER_STARTER = "io.levee.spring.LeveeAutoConfiguration";

  LeveeStoreAutoConfiguration() {}

  /** Runs before either starter touches the directory. */
  @Bean
  static BeanFactoryPostProcessor leveeSingleStarterCheck() {
    return beans -> {
      if (beans.containsBeanDefinition(BROKER_STARTER)) {
        throw new IllegalStateException(
            "levee-spring-boot-starter and levee-store-spring-boot-starter would both open"
                + " levee.directory. Keep the first for JMS, or the second for @QueueListener.");
      }
    };
  }

  @Bean
  @Lazy // not needed if the application declares the store and Narayana
  ServiceDirectory leveeDirectory(
      LeveeProperties properties, BeanFactory beans, ConfigurableEnvironment environment)
      throws IOException {
    return ServiceDirectory.of(properties.directory(), beans, environment);
  }

  @Bean
  @ConditionalOnMissingBean
  StoreOptions leveeStoreOptions(LeveeProperties properties) {
    return properties.storeOptions();
  }

  @Bean
  @ConditionalOnMissingBean(MessageStore.class)
  LevelDbMessageStore leveeMessageStore(ServiceDirectory directory, StoreOptions options)
      throws IOException {
    return directory.openStore(options);
  }

  @Bean
  @ConditionalOnMissingBean
  PayloadConverter leveePayloadConverter(ConfigurableListableBeanFactory beans) {
    return new DefaultPayloadConverter(new OptionalTypes(beans));
  }

  @Bean
  @Lazy(false) // it adds a listener to the transaction manager, which is not thread-safe
  @ConditionalOnMissingBean
  QueueTemplate queueTemplate(
      MessageStore store, Narayana narayana, AtomicityCheck checked, PayloadConverter converter) {
    return new StoreQueueTemplate(store, narayana, checked.transactionManager(), converter);
  }

  @Bean
  @DependsOnDatabaseInitialization
  @ConditionalOnMissingBean(name = "leveeListeners", search = SearchStrategy.CURRENT)
  ListenerContainer leveeListeners(
      ConfigurableListableBeanFactory beans,
      Narayana narayana,
      MessageStore store,
      AtomicityCheck checked,
      PayloadConverter converter,
      LeveeProperties properties,
      Environment environment) {
    Duration shutdownTimeout =
        Binder.get(environment)
            .bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
            .orElse(Duration.ofSeconds(30));
    return new ListenerContainer(
        beans,
        narayana,
        store,
        checked.transactionManager(),
        converter,
        properties.listener(),
        shutdownTimeout);
  }
}
