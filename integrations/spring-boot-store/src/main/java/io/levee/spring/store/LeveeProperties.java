package io.levee.spring.store;

import io.levee.leveldb.StoreOptions;
import io.levee.store.ByteSizes;
import io.levee.store.WorkQueueOptions;
import java.time.Duration;
import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** The {@code levee.*} properties. {@code spring-configuration-metadata.json} describes them. */
@ConfigurationProperties("levee")
record LeveeProperties(
    String directory,
    String diskReserve,
    Boolean createIfMissing,
    @DefaultValue Jobs jobs,
    @DefaultValue Listener listener) {

  record Jobs(
      String application,
      @DefaultValue("true") boolean createTables,
      @DefaultValue("20s") Duration takeoverAfter) {
    Jobs {
      if (takeoverAfter.toMillis() < 200) {
        throw new IllegalArgumentException(
            "levee.jobs.takeover-after must be at least 200ms, not %dms. Name the unit, as in 20s."
                .formatted(takeoverAfter.toMillis()));
      }
    }
  }

  record Listener(
      @DefaultValue("true") boolean autoStartup, List<Duration> backoff, Integer maxConnections) {
    Listener {
      if (maxConnections != null && maxConnections < 1) {
        throw new IllegalArgumentException(
            "levee.listener.max-connections must be at least 1, not " + maxConnections);
      }
    }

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
