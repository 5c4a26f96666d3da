package io.levee.spring.store;

import java.time.temporal.ChronoUnit;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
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
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionTemplate;

/** Keeps the jobs in the store alone, for an application without a database. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMissingBean(JobStore.class)
final class LocalConfiguration {

  private static final String BOOT_4 = "org.springframework.boot.transaction.autoconfigure.";
  private static final String BOOT_3 = "org.springframework.boot.autoconfigure.transaction.";

  @Bean
  @ConditionalOnMissingBean(PlatformTransactionManager.class)
  LocalTransactionManager transactionManager(
      ConfigurableListableBeanFactory beans, Environment environment) {
    LocalTransactionManager manager = new LocalTransactionManager();
    String timeout = environment.getProperty("spring.transaction.default-timeout", "");
    if (!timeout.isBlank()) { // Spring Boot 4 reads it only with a database starter
      manager.setDefaultTimeout(
          Math.toIntExact(DurationStyle.detectAndParse(timeout, ChronoUnit.SECONDS).toSeconds()));
    }
    new OptionalTypes(beans)
        .bean(BOOT_4 + "TransactionManagerCustomizers", BOOT_3 + "TransactionManagerCustomizers")
        .ifPresent(all -> OptionalTypes.call(all, "customize", TransactionManager.class, manager));
    return manager;
  }

  /** Refuses beans whose work would look as if it committed with the jobs. */
  @Bean
  LocalJobs leveeJobs(
      ConfigurableListableBeanFactory beans,
      ObjectProvider<DataSource> sources,
      List<PlatformTransactionManager> managers) {
    sources.forEach(source -> {
      throw new IllegalStateException(
          ("Levee cannot keep its jobs in the DataSource, a %s: spring-jdbc is missing, or a later"
                  + " auto-configuration declares it. Add spring-boot-starter-jdbc, and declare the"
                  + " DataSource in the application's configuration. If the jobs need not commit"
                  + " with it, declare it with @Bean(defaultCandidate = false).")
              .formatted(source.getClass().getName()));
    });
    for (PlatformTransactionManager manager : managers) {
      if (!(manager instanceof LocalTransactionManager)) {
        throw new IllegalStateException(
            ("The transaction manager, a %s, would not commit together with the jobs, because the"
                    + " application has no DataSource. Remove that bean, or declare it with"
                    + " @Bean(defaultCandidate = false) and another name than 'transactionManager',"
                    + " and give that name in @Transactional.")
                .formatted(manager.getClass().getName()));
      }
    }
    return new LocalJobs(
        LeveeStoreAutoConfiguration.lazyStore(beans, "leveeJobs"),
        (LocalTransactionManager) managers.get(0));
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
