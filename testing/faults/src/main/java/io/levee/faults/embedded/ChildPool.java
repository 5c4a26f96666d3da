package io.levee.faults.embedded;

import io.levee.faults.embedded.child.StoreChild;
import io.levee.faults.embedded.child.StoreMain;
import io.levee.faults.system.Build;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reuses child JVMs, because a new one costs more than all the work of a round in a warm one. */
final class ChildPool implements AutoCloseable {

  /** Bounds what refused starts can leak. */
  private static final int MAX_USES = 300;

  private final Build build;
  private final String sharedLibrary;
  private final Map<Boolean, Deque<StoreChild>> idle =
      Map.of(false, new ArrayDeque<>(), true, new ArrayDeque<>());
  private final Map<StoreChild, Integer> uses = new HashMap<>();

  /** Runs a store and a broker once in {@code directory}, to archive their classes. */
  ChildPool(Build product, Path directory) throws IOException {
    build = product.with(StoreChild.JVM_OPTIONS).trainedOn(StoreMain.class, directory.toString());
    sharedLibrary = "-Dlevee.native.dir=" + directory.resolve("native");
  }

  /**
   * Returns the launcher of a child that is not reused.
   *
   * @param ownLibrary whether its store has the native library in its own directory, as usual
   */
  Launcher launcher(boolean ownLibrary, boolean writev) {
    String output = "-D" + StoreChild.WRITEV_PROPERTY + "=" + writev;
    return build.launcher(
        ownLibrary ? List.of(output) : List.of(output, sharedLibrary), StoreMain.class);
  }

  /** A child that will be killed is the one with the least compiled code. */
  synchronized Optional<StoreChild> take(boolean broker, boolean victim) {
    Deque<StoreChild> children = idle.get(broker);
    Comparator<StoreChild> byUses = Comparator.comparing(uses::get);
    Optional<StoreChild> child = children.stream().max(victim ? byUses.reversed() : byUses);
    child.ifPresent(children::remove);
    return child;
  }

  /** Takes back a child that has no open store. Its log must not vanish with its series. */
  synchronized void release(boolean broker, StoreChild child) {
    if (child.process().hasEnded() || uses.merge(child, 1, Integer::sum) > MAX_USES) {
      forget(child);
      child.close();
    } else {
      child.process().logTo(Path.of("/dev/null"));
      idle.get(broker).add(child);
    }
  }

  /** Forgets a child that has ended. */
  synchronized void forget(StoreChild child) {
    uses.remove(child);
  }

  @Override
  public synchronized void close() {
    idle.values().forEach(children -> children.forEach(StoreChild::close));
  }
}
