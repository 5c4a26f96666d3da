package io.levee.faults.swarm;

import io.levee.faults.store.ProductBuild;
import io.levee.faults.system.IoFault;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Reuses child JVMs, because a new one costs more than all the work of a seed in a warm one. */
final class ChildPool implements AutoCloseable {

  /** Separate pools keep kills away from the JVMs that have the most compiled code. */
  enum Role {
    VICTIM,
    BROKER_VICTIM,
    SURVIVOR,
    BROKER_SURVIVOR;

    static Role of(Settings settings, boolean victim) {
      if (settings.broker()) {
        return victim ? BROKER_VICTIM : BROKER_SURVIVOR;
      }
      return victim ? VICTIM : SURVIVOR;
    }
  }

  /** Bounds what refused starts can leak. */
  private static final int MAX_USES = 300;

  private final ProductBuild build;
  private final Class<?> main;
  private final Path nativeDirectory;
  private final Map<Role, Deque<Child>> idle = new EnumMap<>(Role.class);

  /** Runs a store and a broker once in {@code directory}, to archive their classes. */
  ChildPool(ProductBuild product, Class<?> main, Path directory) throws IOException {
    this.main = main;
    this.nativeDirectory = directory.resolve("native");
    this.build = product.trainedOn(main, directory.toString());
    for (Role role : Role.values()) {
      idle.put(role, new ArrayDeque<>());
    }
  }

  Child take(Role role) throws IOException {
    Child child = poll(role);
    return child != null ? child : new Child(launcher(false).start());
  }

  private synchronized Child poll(Role role) {
    return idle.get(role).poll();
  }

  /** Starts a child whose system calls fail. It must not be {@linkplain #release released}. */
  Child startWith(IoFault fault, Path trace) throws IOException {
    return new Child(launcher(fault.calls().equals("write")).wrapper(fault.wrapper(trace)).start());
  }

  private Launcher launcher(boolean writev) {
    return build.launcher(
        List.of(
            "-D" + SwarmMain.WRITEV_PROPERTY + "=" + writev,
            "-Dlevee.native.dir=" + nativeDirectory,
            "-Dorg.slf4j.simpleLogger.log.org.apache.activemq=error"),
        main);
  }

  /** Takes back a child that has no open store. */
  synchronized void release(Role role, Child child) {
    if (child.process().isAlive() && child.uses() < MAX_USES) {
      idle.get(role).push(child);
    } else {
      child.process().close();
    }
  }

  @Override
  public synchronized void close() {
    idle.values().forEach(children -> children.forEach(child -> child.process().close()));
  }
}
