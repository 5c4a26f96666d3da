package io.levee.perf;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.system.ClusterBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;

/** The directories, brokers and other parts that the features share. Each starts on first use. */
final class FeatureBench implements AutoCloseable {

  interface Opener<T> {
    T open(Path directory) throws Exception;
  }

  private final Workplace workplace;
  private final BrokerOptions brokers;
  private final Path scratch;
  private final SequencedMap<String, Object> parts = new LinkedHashMap<>();

  FeatureBench(Workplace workplace, BrokerOptions brokers) {
    this.workplace = workplace;
    this.brokers = brokers;
    scratch = workplace.fresh("scratch");
  }

  double seconds(Feature.Work work, int n) throws Exception {
    Files.createDirectories(scratch);
    try {
      return work.seconds(this, n);
    } finally {
      DurableFiles.deleteTree(scratch);
    }
  }

  /** Returns a path that is deleted after the current measurement. */
  Path scratch(String name) {
    return scratch.resolve(name);
  }

  /** Returns the part with that name. If it is {@link AutoCloseable}, the bench closes it. */
  <T> T shared(String name, Class<T> type, Opener<T> opener) throws Exception {
    if (!parts.containsKey(name)) {
      parts.put(name, opener.open(workplace.fresh(name)));
    }
    return type.cast(parts.get(name));
  }

  /** Returns the broker levee, cluster, kahadb or kahadb-serial. */
  ManagedBroker broker(String name) throws Exception {
    return shared(name, ManagedBroker.class, place -> new ManagedBroker(builder(name, place)));
  }

  private ClusterBuilder builder(String name, Path directory) {
    return switch (name) {
      case "levee" -> brokers.single(directory);
      case "cluster" -> brokers.replicated(directory);
      default ->
          brokers
              .single(directory)
              .otherAdapter(KahaDBPersistenceAdapter.class)
              .adapter("concurrentStoreAndDispatchQueues", name.equals("kahadb"));
    };
  }

  @Override
  public void close() {
    RuntimeException failure = new IllegalStateException("cannot stop all of " + parts.keySet());
    for (Object part : parts.reversed().values()) {
      try {
        if (part instanceof AutoCloseable open) {
          open.close();
        }
      } catch (Exception e) {
        failure.addSuppressed(e);
      }
    }
    if (failure.getSuppressed().length > 0) {
      throw failure;
    }
  }
}
