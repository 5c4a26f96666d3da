package io.levee.leveldb.engine.salvage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.engine.EngineException;
import io.levee.leveldb.engine.directory.StoreDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RepairSwapTest {

  private static final List<String> OLD = List.of("000003.sst", "CURRENT", "segment-0000000001");
  private static final List<String> NEW = List.of("000005.sst", "CURRENT", "segment-0000000001");

  private static final class Killed extends IOException {
    private static final long serialVersionUID = 1L;
  }

  @TempDir Path work;

  @Test
  void aSwapThatIsStoppedAtAnyStepIsRefusedOrFinished() throws IOException {
    int step = 0;
    for (boolean stopped = true; stopped; step++) {
      Path store = prepare(work.resolve("store-" + step));
      stopped = isStopped(() -> swap(store, 0).install());
      assertThat(stopped).isTrue();
      assertHolds(store, OLD, "old");

      int last = step + 1;
      stopped = isStopped(() -> swap(store, last).install());
      if (stopped) {
        assertThatThrownBy(() -> StoreDirectory.at(store))
            .isInstanceOf(EngineException.class)
            .hasMessageContaining("start the broker again");
        // Each later start gets one step further.
        int starts = 0;
        while (isStopped(() -> swap(store, 1).finish())) {
          assertThat(++starts).isLessThan(50);
        }
      }
      assertHolds(store, NEW, "new");
      assertHolds(store.resolve("levee.damaged.2"), OLD, "old");
      assertThat(store.resolve("000003.sst")).doesNotExist();
      assertThat(store.resolve("levee.epoch.7")).isDirectory();
      assertThat(store.resolve("levee.epoch.1")).doesNotExist();
      assertThat(new RepairSwap(store).finish()).isEmpty();
      StoreDirectory.existing(store);
    }
    assertThat(step).isGreaterThan(OLD.size() + NEW.size());
  }

  @Test
  void anUnfinishedCopyIsDiscarded() throws IOException {
    Path store = prepare(work);
    assertThat(new RepairSwap(store).finish()).isEmpty();
    assertThat(new RepairSwap(store).emptyCopy()).doesNotExist();
    assertHolds(store, OLD, "old");
  }

  private static Path prepare(Path store) throws IOException {
    Files.createDirectories(store.resolve("levee.epoch.7"));
    Files.createDirectories(store.resolve("levee.damaged.1"));
    Path copy = new RepairSwap(store).emptyCopy();
    Files.createDirectories(copy.resolve("levee.epoch.1"));
    for (int i = 0; i < OLD.size(); i++) {
      Files.writeString(store.resolve(OLD.get(i)), "old");
      Files.writeString(copy.resolve(NEW.get(i)), "new");
    }
    return store;
  }

  private static RepairSwap swap(Path store, int steps) {
    AtomicInteger left = new AtomicInteger(steps);
    return new RepairSwap(
        store,
        () -> {
          if (left.getAndDecrement() == 0) {
            throw new Killed();
          }
        });
  }

  private static boolean isStopped(RepairSwap.Steps action) throws IOException {
    try {
      action.next();
      return false;
    } catch (Killed e) {
      return true;
    }
  }

  private static void assertHolds(Path directory, List<String> names, String content) {
    names.forEach(name -> assertThat(directory.resolve(name)).hasContent(content));
  }
}
