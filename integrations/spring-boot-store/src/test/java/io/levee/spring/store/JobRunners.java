package io.levee.spring.store;

import java.nio.file.Path;
import java.util.UUID;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;

/** Small applications with the starter. */
final class JobRunners {
  private JobRunners() {}

  static ApplicationContextRunner withoutDatabase(Path directory) {
    return new ApplicationContextRunner()
        .withPropertyValues(
            "levee.directory=" + directory, "levee.disk-reserve=0", "levee.listener.backoff=10ms")
        .withConfiguration(
            AutoConfigurations.of(
                LeveeStoreAutoConfiguration.class, TransactionAutoConfiguration.class));
  }

  /** Each run of the result uses the same new database. */
  static ApplicationContextRunner onH2(Path directory) {
    return withoutDatabase(directory)
        .withPropertyValues(
            "spring.datasource.url=jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1".formatted(UUID.randomUUID()))
        .withConfiguration(
            AutoConfigurations.of(
                DataSourceAutoConfiguration.class,
                DataSourceTransactionManagerAutoConfiguration.class,
                JdbcTemplateAutoConfiguration.class));
  }

  static ApplicationContextRunner of(Path directory, boolean database) {
    return database ? onH2(directory) : withoutDatabase(directory);
  }
}
