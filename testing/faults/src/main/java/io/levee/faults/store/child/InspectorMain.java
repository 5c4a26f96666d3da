package io.levee.faults.store.child;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * A child process that opens one store after another, which saves a JVM start for each. A request
 * is a line of input: {@link Mode}, {@link StoreSettings}, seed and directory.
 */
public final class InspectorMain {

  public enum Mode {
    /** Reads the store, then runs {@code StoreCheck}. */
    VERIFY,
    /** Reads the store, consumes and writes, and reads it again. */
    EXERCISE,
    /** As {@link #EXERCISE}, then compacts all tables, reopens the store and reads it again. */
    COMPACT
  }

  private static final int EXERCISE_TRANSACTIONS = 12;
  private static final KeyRange ALL_KEYS =
      KeyRange.closed(new byte[] {0}, new byte[] {(byte) 0xff});

  private InspectorMain() {}

  public static void main(String[] args) throws IOException {
    ChildOutput.install();
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] fields = line.split(" ", 4);
      inspect(
          Mode.valueOf(fields[0]),
          StoreSettings.parse(fields[1]),
          Long.parseLong(fields[2]),
          Path.of(fields[3]));
      ChildOutput.print(Event.Type.DONE);
    }
    System.exit(0);
  }

  private static void inspect(Mode mode, StoreSettings settings, long seed, Path directory) {
    Optional<MessageStore> opened = ChildStore.open(directory, settings);
    if (opened.isEmpty()) {
      return;
    }
    MessageStore store = opened.get();
    Map<String, Position> stored = StoreReader.read(store);
    if (mode != Mode.VERIFY && ChildStore.declare(store)) {
      exercise(store, seed, stored);
      StoreReader.read(store);
    }
    ChildStore.close(store);
    if (mode != Mode.EXERCISE) {
      check(directory, settings, mode == Mode.COMPACT);
    }
    if (mode == Mode.COMPACT) {
      ChildStore.open(directory, settings).ifPresent(InspectorMain::readAndClose);
    }
  }

  private static void exercise(MessageStore store, long seed, Map<String, Position> stored) {
    Workload workload = new Workload(seed, EXERCISE_TRANSACTIONS, 0, true);
    QueueWriter writer =
        new QueueWriter(store, Math.floorMod(seed, Workload.WRITERS), workload, stored);
    for (int i = 0; i < workload.transactions(); i++) {
      if (!writer.commitNext()) {
        return;
      }
    }
  }

  private static void check(Path directory, StoreSettings settings, boolean compact) {
    try (Engine engine =
        LevelDbEngine.open(directory, settings.options().engineOptions()).engine()) {
      if (compact) {
        engine.compact(ALL_KEYS);
      }
      StoreCheck.faults(engine).forEach(fault -> ChildOutput.print(Event.Type.CHECK_FAULT, fault));
    } catch (EngineException | StoreException e) {
      ChildOutput.print(Event.Type.READ_REFUSED, e.toString());
    }
  }

  private static void readAndClose(MessageStore store) {
    StoreReader.read(store);
    ChildStore.close(store);
  }
}
