package io.levee.spring.store;

import io.levee.narayana.Narayana;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionTemplate;

/** Narayana, and Spring's transactions on it. */
@Configuration(proxyBeanMethods = false)
final class TransactionConfiguration {

  static final String BOOT_4 = "org.springframework.boot.transaction.autoconfigure.";
  static final String BOOT_3 = "org.springframework.boot.autoconfigure.transaction.";

  @Bean
  @ConditionalOnMissingBean
  Narayana leveeNarayana(
      ServiceDirectory directory,
      MessageStore store,
      Optional<XaDatabase> database,
      LeveeProperties properties)
      throws IOException {
    Narayana.Builder builder =
        Narayana.builder(directory.transactionLog(), directory.nodeId())
            .store("store", store)
            .springTransactions(true);
    LeveeProperties.Pool pool = properties.datasource();
    database.ifPresent(
        present ->
            builder.database(
                XaDatabase.NAME, present.source(), pool.maxConnections(), pool.maxWait()));
    return builder.start();
  }

  @Bean
  @ConditionalOnMissingBean(PlatformTransactionManager.class)
  JtaTransactionManager transactionManager(
      Narayana narayana, ConfigurableListableBeanFactory beans, Environment environment) {
    OptionalTypes types = new OptionalTypes(beans);
    JtaTransactionManager manager =
        types.hasJpa()
            ? new JpaXaTransactionManager(narayana, beans)
            : new XaTransactionManager(narayana);
    // Narayana's default is 60 s, where Spring's local managers have no limit.
    String timeout = environment.getProperty("spring.transaction.default-timeout", "24h");
    manager.setDefaultTimeout(
        Math.toIntExact(DurationStyle.detectAndParse(timeout, ChronoUnit.SECONDS).toSeconds()));
    types
        .bean(BOOT_4 + "TransactionManagerCustomizers", BOOT_3 + "TransactionManagerCustomizers")
        .ifPresent(all -> OptionalTypes.call(all, "customize", TransactionManager.class, manager));
    return manager;
  }

  @Bean
  static LocalJmsTransactions leveeLocalJmsTransactions() {
    return new LocalJmsTransactions();
  }

  @Bean
  AtomicityCheck leveeAtomicityCheck(ConfigurableListableBeanFactory beans, Narayana narayana) {
    return new AtomicityCheck(beans, narayana);
  }

  /** Without a database starter, Spring Boot 4 would ignore {@code @Transactional}. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnMissingClass({
    BOOT_4 + "TransactionAutoConfiguration",
    BOOT_3 + "TransactionAutoConfiguration"
  })
  @EnableTransactionManagement(proxyTargetClass = true)
  static final class WithoutBootTransactions {
    @Bean
    @ConditionalOnMissingBean(TransactionOperations.class)
    TransactionTemplate transactionTemplate(PlatformTransactionManager manager) {
      return new TransactionTemplate(manager);
    }
  }
}
