package io.levee.conformance.agent;

import io.levee.activemq.LeveePersistenceAdapter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBStore;
import org.apache.activemq.store.memory.MemoryPersistenceAdapter;

/**
 * The adapters that stand in for those a test asked for. Called from inside the broker's own
 * classes, where {@link StoreAgent} puts the calls.
 */
public final class StandIns {

  private static final Map<PersistenceAdapter, PersistenceAdapter> BY_ORIGINAL =
      Collections.synchronizedMap(new WeakHashMap<>());
  private static final AtomicInteger OPENED = new AtomicInteger();

  private static volatile StoreChoice choice = new StoreChoice(false, false, false);

  private StandIns() {}

  static void choose(StoreChoice chosen) {
    choice = chosen;
  }

  /** What a broker gets that was given {@code asked}. */
  public static PersistenceAdapter of(PersistenceAdapter asked) throws IOException {
    if (asked instanceof MemoryPersistenceAdapter && choice.inMemoryToo()) {
      return fresh();
    }
    if (!isReplaced(asked)) {
      return asked;
    }
    PersistenceAdapter given = standIn(asked);
    if (asked instanceof KahaDBStore inner && inner.getDirectory() != null) {
      given.setDirectory(inner.getDirectory());
    }
    if (asked instanceof KahaDBPersistenceAdapter outer
        && given instanceof LeveePersistenceAdapter levee) {
      levee.setEnableSubscriptionStatistics(outer.isEnableSubscriptionStatistics());
    }
    return given;
  }

  private static PersistenceAdapter fresh() throws IOException {
    PersistenceAdapter store = choice.levee() ? levee() : new KahaDBPersistenceAdapter();
    store.setDirectory(Files.createTempDirectory(Path.of("").toAbsolutePath(), "memory").toFile());
    return store;
  }

  /**
   * KahaDB comes as an adapter, and as the store in it. Heirs of either are left alone: they are
   * there to fail in a way of their own.
   */
  private static boolean isReplaced(PersistenceAdapter asked) {
    return choice.levee()
        && asked != null
        && (asked.getClass() == KahaDBPersistenceAdapter.class
            || asked.getClass() == KahaDBStore.class);
  }

  private static PersistenceAdapter standIn(PersistenceAdapter asked) {
    return BY_ORIGINAL.computeIfAbsent(asked, original -> levee());
  }

  private static PersistenceAdapter levee() {
    LeveePersistenceAdapter levee = new LeveePersistenceAdapter();
    levee.setAllowJmxAdmin(true); // ActiveMQ's tests complete recovered branches through JMX
    return choice.asKahaDb() ? new LeveeAsKahaDb(levee) : levee;
  }

  /** A test told its adapter where to store; it may do so before and after a broker has it. */
  public static void directorySet(PersistenceAdapter asked, File directory) {
    if (isReplaced(asked)) {
      standIn(asked).setDirectory(directory);
    }
  }

  /** A test had its adapter delete everything, at once or at the next start. */
  public static void allDeleted(PersistenceAdapter asked) throws IOException {
    if (isReplaced(asked)) {
      standIn(asked).deleteAllMessages();
    }
  }

  /** A Levee store was opened. */
  public static void opened() {
    OPENED.incrementAndGet();
  }

  /** How often a broker of this process opened a Levee store. */
  public static int timesOpened() {
    return OPENED.get();
  }
}
