package io.levee.activemq.migration;

import io.levee.activemq.host.FormerStoreMembers;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.filter.AnyDestination;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.kahadb.FilteredKahaDBPersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.apache.activemq.store.kahadb.MultiKahaDBPersistenceAdapter;

/** Finds the stores of an mKahaDB without opening them. */
final class OutsideStores {

  private OutsideStores() {}

  /**
   * Those with their own {@code directory}, by name, which may be missing. Leaves out those
   * directly in the root.
   */
  static List<Path> of(PersistenceAdapter adapter) throws IOException {
    if (!(adapter instanceof MultiKahaDBPersistenceAdapter multi)) {
      return List.of();
    }
    Set<Path> stores = new HashSet<>();
    multi.getAdapters().forEach(store -> stores.add(directory(store)));
    for (FilteredKahaDBPersistenceAdapter template : templates(multi)) {
      Path parent = directory(template.getPersistenceAdapter());
      // mKahaDB ignores perDestination on a filter that names destinations.
      stores.addAll(matchesAll(template) ? storesIn(parent) : List.of(parent));
    }
    Path root = directory(multi);
    return stores.stream()
        .filter(store -> !root.equals(store) && !root.equals(store.getParent()))
        .sorted(Comparator.comparing(Path::getFileName).thenComparing(Comparator.naturalOrder()))
        .toList();
  }

  /**
   * With a {@code directory} on its {@code perDestination} store, mKahaDB creates the stores in its
   * root, but looks for them in that directory. A broker opens them on demand; a copy would not.
   */
  static void requireAllFound(PersistenceAdapter adapter) throws IOException {
    if (!(adapter instanceof MultiKahaDBPersistenceAdapter multi)) {
      return;
    }
    Path root = directory(multi);
    List<Path> unlisted = new ArrayList<>(storesIn(root));
    multi.getAdapters().forEach(store -> unlisted.remove(directory(store)));
    for (FilteredKahaDBPersistenceAdapter template : templates(multi)) {
      Path searched = directory(template.getPersistenceAdapter());
      if (matchesAll(template) && !searched.equals(root) && !unlisted.isEmpty()) {
        throw new IOException(
            "mKahaDB looks for its perDestination stores in %s, and would miss %s. In copyFrom, set the directory of that kahaDB element to %s."
                .formatted(searched, unlisted.get(0), root));
      }
    }
  }

  /** The directories of the stores that {@code adapter} opens when it starts. */
  static List<Path> opened(PersistenceAdapter adapter) throws IOException {
    if (!(adapter instanceof MultiKahaDBPersistenceAdapter multi)) {
      return List.of(directory(adapter));
    }
    List<Path> stores = new ArrayList<>();
    multi.getAdapters().forEach(store -> stores.add(directory(store)));
    for (FilteredKahaDBPersistenceAdapter template : templates(multi)) {
      if (matchesAll(template)) {
        stores.addAll(storesIn(directory(template.getPersistenceAdapter())));
      }
    }
    stores.add(directory(multi).resolve("txStore"));
    return List.copyOf(stores);
  }

  /** Each {@code directoryArchive} that is set. */
  static List<Path> archives(PersistenceAdapter adapter) throws IOException {
    return singleStores(adapter)
        .flatMap(store -> Stream.ofNullable(store.getDirectoryArchive()))
        .map(File::toPath)
        .toList();
  }

  static boolean archivesDataLogs(PersistenceAdapter adapter) throws IOException {
    return singleStores(adapter).anyMatch(KahaDBPersistenceAdapter::isArchiveDataLogs);
  }

  private static Stream<KahaDBPersistenceAdapter> singleStores(PersistenceAdapter adapter)
      throws IOException {
    Stream<PersistenceAdapter> stores =
        adapter instanceof MultiKahaDBPersistenceAdapter multi
            ? filters(multi).map(FilteredKahaDBPersistenceAdapter::getPersistenceAdapter)
            : Stream.of(adapter);
    return stores
        .filter(KahaDBPersistenceAdapter.class::isInstance)
        .map(KahaDBPersistenceAdapter.class::cast);
  }

  /** Whether any of the stores has a size limit of its own. */
  static boolean hasLimits(PersistenceAdapter adapter) throws IOException {
    return adapter instanceof MultiKahaDBPersistenceAdapter multi
        && filters(multi).anyMatch(filter -> filter.getUsage() != null);
  }

  /** The filters with {@code perDestination}, which mKahaDB does not list. */
  private static List<FilteredKahaDBPersistenceAdapter> templates(
      MultiKahaDBPersistenceAdapter multi) throws IOException {
    return filters(multi).filter(FilteredKahaDBPersistenceAdapter::isPerDestination).toList();
  }

  private static Stream<FilteredKahaDBPersistenceAdapter> filters(
      MultiKahaDBPersistenceAdapter multi) throws IOException {
    ActiveMQDestination[] all = {new ActiveMQQueue(">"), new ActiveMQTopic(">")};
    Set<?> filters = FormerStoreMembers.filters(multi).get(new AnyDestination(all));
    return filters.stream().map(FilteredKahaDBPersistenceAdapter.class::cast);
  }

  private static boolean matchesAll(FilteredKahaDBPersistenceAdapter filter) {
    return filter.getDestination() instanceof AnyDestination;
  }

  private static List<Path> storesIn(Path parent) throws IOException {
    return FormerDirectory.listed(parent).stream()
        .filter(store -> store.getFileName().toString().matches("(queue|topic)#.*"))
        .toList();
  }

  private static Path directory(PersistenceAdapter store) {
    return store.getDirectory().toPath().toAbsolutePath().normalize();
  }
}
