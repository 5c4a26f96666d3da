package io.levee.spring.patterns;

import static org.awaitility.Awaitility.await;

import io.levee.spring.store.QueueTemplate;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.awaitility.core.ConditionFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A running application, with Spring Boot's own pool and transaction manager. */
final class Service implements AutoCloseable {

  /** Leaves Spring Boot 3.5 and 4 with a {@link JdbcTransactionManager}. */
  static final String WITHOUT_JPA =
      "spring.autoconfigure.exclude="
          + "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration,"
          + "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration";

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @Import({Transactions.class, Inbox.class})
  static class Application {
    @Bean(defaultCandidate = false)
    DataSource second() {
      return DataSourceBuilder.create()
          .url("jdbc:h2:mem:second;INIT=create table if not exists entry (id bigint primary key)")
          .build();
    }

    @Bean(defaultCandidate = false)
    JdbcTransactionManager secondManager(@Qualifier("second") DataSource second) {
      return new JdbcTransactionManager(second);
    }

    @Bean(defaultCandidate = false)
    JdbcTransactionManager otherManager(DataSource main) {
      return new JdbcTransactionManager(main);
    }
  }

  final Database database;
  final JdbcTemplate jdbc;
  final JdbcTemplate secondJdbc;

  /** Empty without the starter. */
  final Optional<QueueTemplate> queues;

  private final ConfigurableApplicationContext context;

  private Service(Database database, String[] properties, String... more) {
    this.database = database;
    context =
        new SpringApplicationBuilder(Application.class)
            .properties(
                "spring.config.name=patterns", // scripts/spring-boot-matrix has the example beside
                // it
                "spring.main.banner-mode=off",
                "spring.main.web-application-type=none",
                "spring.flyway.enabled=false",
                "spring.data.jpa.repositories.enabled=false",
                "spring.datasource.url=" + database.url(),
                "spring.jpa.hibernate.ddl-auto=none")
            .properties(more)
            .properties(properties)
            .run();
    jdbc = context.getBean(JdbcTemplate.class);
    secondJdbc = new JdbcTemplate(context.getBean("second", DataSource.class));
    queues = Optional.ofNullable(context.getBeanProvider(QueueTemplate.class).getIfAvailable());
  }

  static Service plain(Database database, String... properties) {
    return new Service(database, properties, "levee.enabled=false");
  }

  /** The reconciler is too slow to help, so a job runs only if its commit dispatches it. */
  static Service withStarter(Database database, Path directory, String... properties) {
    return new Service(
        database,
        properties,
        "levee.directory=" + directory,
        "levee.jobs.application=" + directory.getFileName(),
        "levee.jobs.takeover-after=1h");
  }

  static ConditionFactory soon() {
    return await().pollInterval(Duration.ofMillis(20)).atMost(Duration.ofMinutes(1));
  }

  static CompletableFuture<Void> inThread(Runnable work) {
    return CompletableFuture.runAsync(work, task -> new Thread(task).start());
  }

  QueueTemplate queues() {
    return queues.orElseThrow();
  }

  <T> T bean(Class<T> type) {
    return context.getBean(type);
  }

  void stopListeners() {
    context.getBean("leveeListeners", Lifecycle.class).stop();
  }

  void publish(Object event) {
    context.publishEvent(event);
  }

  /** Does what Spring MVC's {@code OpenEntityManagerInViewInterceptor} does around a request. */
  void inView(Runnable request) {
    EntityManagerFactory factory = bean(EntityManagerFactory.class);
    try (EntityManager view = factory.createEntityManager()) {
      TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
      request.run();
    } finally {
      TransactionSynchronizationManager.unbindResource(factory);
    }
  }

  /** Returns whether the store has no job of this queue, be it running, waiting or delayed. */
  boolean isDrained(String queue) {
    return bean(MessageStore.class)
        .find(Destination.queue(queue))
        .map(info -> info.messageCount() + info.delayedCount() == 0)
        .orElse(true);
  }

  @Override
  public void close() {
    context.close();
  }
}
