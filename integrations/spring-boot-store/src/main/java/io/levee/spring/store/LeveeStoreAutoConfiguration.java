package io.levee.spring.store;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.NamedBeanHolder;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/**
 * Runs work queues on the store in {@code levee.directory}. With a {@code DataSource}, each job is
 * also a row in the application's own transaction. Spring Boot applies this class automatically,
 * unless {@code levee.enabled} is {@code false}.
 *
 * <p>An application's own bean replaces the {@link StoreOptions}, {@link MessageStore}, {@link
 * PayloadConverter} or {@link QueueTemplate}.
 */
@AutoConfiguration(
    afterName = {
      LeveeStoreAutoConfiguration.BROKER_STARTER,
      "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
      "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration"
    },
    beforeName = {
      "org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration",
      "org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration"
    })
@ConditionalOnBooleanProperty(name = "levee.enabled", matchIfMissing = true)
@EnableConfigurationProperties(LeveeProperties.class)
@Import({
  StorePropertyCheck.class,
  DirectoryUpgrade.class,
  RowConfiguration.class,
  LocalConfiguration.class,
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
  @Lazy // not needed if the application declares the store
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
  @Lazy // a context that is only refreshed, as in a CDS training run, creates nothing
  @ConditionalOnMissingBean(MessageStore.class)
  LevelDbMessageStore leveeMessageStore(
      ServiceDirectory directory,
      StoreOptions options,
      LeveeProperties properties,
      ListableBeanFactory beans)
      throws IOException {
    // With rows, the store is only a copy, so a lost disk must not stop the service.
    boolean copy = beans.getBeanNamesForType(RowConfiguration.class, false, false).length > 0;
    return directory.openStore(
        options
            .createIfMissing()
            .or(() -> Optional.ofNullable(properties.createIfMissing()))
            .or(() -> copy ? Optional.of(true) : Optional.empty())
            .map(options::withCreateIfMissing)
            .orElse(options));
  }

  @Bean
  @ConditionalOnMissingBean
  PayloadConverter leveePayloadConverter(ConfigurableListableBeanFactory beans) {
    return new DefaultPayloadConverter(new OptionalTypes(beans));
  }

  /** Opens the store at the first call, and has it closed after the bean {@code user}. */
  static Supplier<MessageStore> lazyStore(ConfigurableListableBeanFactory beans, String user) {
    return SingletonSupplier.of(() -> {
      NamedBeanHolder<MessageStore> store = beans.resolveNamedBean(MessageStore.class);
      beans.registerDependentBean(store.getBeanName(), user);
      return store.getBeanInstance();
    });
  }

  @Bean
  JobObservations leveeJobObservations(ConfigurableListableBeanFactory beans) {
    return new JobObservations(beans);
  }

  /**
   * Finds the jobs at its first use. They need the transaction manager, which with JPA needs the
   * entity listeners, and those may inject this template.
   */
  @Bean
  @ConditionalOnMissingBean
  QueueTemplate queueTemplate(
      ConfigurableListableBeanFactory beans,
      ObjectProvider<JobStore> jobs,
      PayloadConverter converter,
      JobObservations observations,
      ObjectProvider<ListenerContainer> container) {
    beans.registerDependentBean("leveeJobs", "queueTemplate"); // its users are closed first
    Supplier<Optional<ListenerContainer>> listeners =
        SingletonSupplier.of(() -> Optional.ofNullable(container.getIfAvailable()));
    return new DefaultQueueTemplate(
        SingletonSupplier.of(jobs::getObject),
        converter,
        observations,
        queue -> listeners.get().flatMap(all -> all.payloadType(queue)));
  }

  @Bean
  @ConditionalOnMissingBean(name = "leveeListeners", search = SearchStrategy.CURRENT)
  ListenerContainer leveeListeners(
      ConfigurableListableBeanFactory beans,
      JobStore jobs,
      PayloadConverter converter,
      JobObservations observations,
      LeveeProperties properties,
      Environment environment) {
    Duration shutdownTimeout =
        Binder.get(environment)
            .bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
            .orElse(Duration.ofSeconds(30));
    return new ListenerContainer(
        beans, jobs, converter, observations, properties.listener(), shutdownTimeout);
  }
}
