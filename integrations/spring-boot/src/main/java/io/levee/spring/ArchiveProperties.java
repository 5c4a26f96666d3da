package io.levee.spring;

import io.levee.activemq.LeveePersistenceAdapter;
import java.time.Duration;
import java.util.Optional;
import org.springframework.boot.context.properties.ConfigurationProperties;

/** The settings of the store's archive; see docs/embed/spring-boot.md. Null means the default. */
@ConfigurationProperties("levee.archive")
record ArchiveProperties(String directory, Duration retention, String limit, String backlog) {

  void applyTo(LeveePersistenceAdapter store) {
    store.setArchiveDirectory(directory);
    Optional.ofNullable(retention)
        .map(Duration::toMillis)
        .ifPresent(store::setArchiveRetentionMillis);
    Optional.ofNullable(limit).ifPresent(store::setArchiveLimit);
    Optional.ofNullable(backlog).ifPresent(store::setArchiveBacklog);
  }
}
