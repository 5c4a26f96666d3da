package io.levee.spring.store;

import io.levee.leveldb.StoreOptions;
import io.levee.narayana.Narayana;
import io.levee.store.ByteSizes;
import io.levee.store.WorkQueueOptions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** The {@code levee.*} properties. {@code spring-configuration-metadata.json} describes them. */
@ConfigurationProperties("levee")
record LeveeProperties(
    String directory,
    String diskReserve,
    Boolean createIfMissing,
    @DefaultValue Pool datasource,
    @DefaultValue Listener listener) {

  record Pool(Integer maxConnections, Duration maxWait) {
    Pool {
      maxConnections = Objects.requireNonNullElse(maxConnections, Narayana.DEFAULT_MAX_CONNECTIONS);
      maxWait = Objects.requireNonNullElse(maxWait, Narayana.DEFAULT_MAX_WAIT);
      if (maxConnections < 3) {
        throw new IllegalArgumentException(
            "levee.datasource.max-connections must be at least 3, not " + maxConnections);
      }
    }
  }

  record Listener(@DefaultValue("true") boolean autoStartup, List<Duration> backoff) {
    WorkQueueOptions queueOptions() {
      return backoff == null
          ? WorkQueueOptions.DEFAULT
          : WorkQueueOptions.DEFAULT.backingOff(backoff.stream().map(Duration::toMillis).toList());
    }
  }

  StoreOptions storeOptions() {
    StoreOptions options =
        createIfMissing == null
            ? StoreOptions.DEFAULT
            : StoreOptions.DEFAULT.withCreateIfMissing(createIfMissing);
    try {
      return diskReserve == null
          ? options
          : options.withDiskReserveBytes(ByteSizes.parse(diskReserve));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("Invalid levee.disk-reserve: " + e.getMessage(), e);
    }
  }
}
