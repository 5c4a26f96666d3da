package io.levee.faults.embedded;

import io.levee.faults.embedded.child.Settings;
import io.levee.faults.embedded.child.Settings.Setting;
import io.levee.faults.embedded.child.StoreChild;
import io.levee.faults.embedded.child.StoreMain;
import io.levee.faults.harness.Option;
import io.levee.faults.system.Build;
import io.levee.faults.system.Directories;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SplittableRandom;

/** Kills the migration of a format 1 store, which is a fixture or written by an old build. */
public final class Migration {

  public static final Option BASELINE =
      Option.text(
          "--baseline",
          "DIR",
          "a built checkout of 211d4ec, to write the stores that are migrated");

  private static final String FIXTURES =
      "testing/compatibility/src/test/resources/fixtures/format-1";

  /** The last build that wrote format 1. */
  private record Baseline(Build build) implements AutoCloseable {
    @Override
    public void close() {}
  }

  private Migration() {}

  static void interrupt(Embedded main, int round, SplittableRandom random) throws Exception {
    // Housekeeping would expire recorded messages.
    Settings settings =
        main.settings
            .with(Setting.BROKER, false)
            .with(Setting.ROCKSDB, false)
            .with(Setting.HOUSEKEEPING_MILLIS, 0);
    try (Embedded store = new Embedded(main, settings, "m" + round + "r")) {
      Optional<Path> checkout = main.run.options().optional(BASELINE).map(Path::of);
      if (checkout.isPresent()) {
        write(store, checkout, random);
      } else {
        unzip(store, random.nextBoolean() ? "library-closed.zip" : "library-killed.zip");
      }
      // Half of the interrupted migrations are resumed and interrupted again.
      String moment = "in-migration";
      boolean inside;
      do {
        inside = OpenWatcher.MIGRATIONS.interrupt(store, random, child -> store.kill());
        store.recover();
        main.run.count("crash", inside ? moment : "after-open");
        moment = "in-resumed-migration";
      } while (inside && random.nextBoolean());
      if (inside && checkout.isPresent() && random.nextInt(4) == 0) {
        StoreFault.kill(store, random, () -> {});
        store.recover();
      }
    }
  }

  private static void unzip(Embedded store, String name) throws Exception {
    Path zip =
        Path.of(System.getProperty("levee.faults.root", "../..")).resolve(FIXTURES).resolve(name);
    Path reference = store.newPath("reference");
    Directories.unzip(zip, reference);
    store.prefix.adopt(store.inspect(reference));
    Directories.unzip(zip, store.home);
  }

  private static void write(Embedded store, Optional<Path> checkout, SplittableRandom random)
      throws Exception {
    Build build =
        store
            .run
            .shared(
                Baseline.class,
                scratch -> new Baseline(Build.prepare(checkout, Optional.empty(), scratch)))
            .build();
    Settings settings = store.settings;
    store.settings = settings.with(Setting.FORMAT_1, true).with(Setting.DELAYED_PERCENT, 0);
    store.startIn(store.launch(build.launcher(StoreChild.JVM_OPTIONS, StoreMain.class)));
    store.work(random.nextInt(200, 600));
    if (random.nextBoolean()) {
      store.stop();
    } else {
      store.kill();
    }
    store.settings = settings;
  }
}
