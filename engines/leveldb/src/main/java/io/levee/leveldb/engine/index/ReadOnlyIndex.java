package io.levee.leveldb.engine.index;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.index.format.RunIterator;
import io.levee.leveldb.engine.index.format.TableCache;
import io.levee.leveldb.engine.index.format.TableRun;
import io.levee.leveldb.engine.index.format.TableRun.Table;
import io.levee.leveldb.engine.index.format.WalRun;
import io.levee.leveldb.engine.index.format.WalRun.Wal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads a LevelDB database in pure Java, without writing to it. The files must not change while it
 * is open. Tables are opened on demand, and a damaged block fails only the reads that need it.
 */
final class ReadOnlyIndex implements IndexReader {

  private final TableCache cache = new TableCache();
  private final List<TableRun> runs = new ArrayList<>(); // by level
  private final WalRun logs;

  private ReadOnlyIndex(List<Table> tables, WalRun logs) {
    this.logs = logs;
    List<Table> sorted = new ArrayList<>(tables);
    sorted.sort(ReadOnlyIndex::compare);
    int start = 0;
    for (int i = 1; i <= sorted.size(); i++) {
      int level = sorted.get(start).level();
      if (i == sorted.size() || level == 0 || sorted.get(i).level() != level) {
        runs.add(new TableRun(sorted.subList(start, i), cache));
        start = i;
      }
    }
  }

  /** Reads the keys in {@code logs}, which are ordered oldest first. Opens no table. */
  static ReadOnlyIndex open(List<Table> tables, List<Wal> logs) throws IOException {
    return new ReadOnlyIndex(tables, WalRun.read(logs));
  }

  @Override
  public byte[] get(byte[] key) {
    RunIterator newest = find(logs.iterator(), key);
    boolean inLog = newest != null;
    for (TableRun run : runs) {
      // Only the tables of level 0 are not ordered by age.
      if (inLog || (newest != null && run.level() > 0)) {
        break;
      }
      RunIterator found = find(run.iterator(), key);
      if (found != null && (newest == null || found.sequence() > newest.sequence())) {
        newest = found;
      }
    }
    return newest == null || newest.isTombstone() ? null : newest.value();
  }

  @Override
  public Cursor cursor(KeyRange range) {
    RunIterator[] iterators = new RunIterator[1 + runs.size()];
    iterators[0] = logs.iterator();
    for (int i = 0; i < runs.size(); i++) {
      iterators[1 + i] = runs.get(i).iterator();
    }
    return new MergingCursor(iterators, range.end());
  }

  @Override
  public long approximateSizeBytes(KeyRange range) {
    long bytes = 0;
    for (TableRun run : runs) {
      bytes += run.approximateSizeBytes(range);
    }
    return bytes;
  }

  @Override
  public void close() {
    try (cache) {
      logs.close();
    } catch (IOException e) {
      throw new EngineException(Code.FAILED, "an index file cannot be closed: " + e, e);
    }
  }

  /** Returns {@code run} positioned on {@code key}, or null if it has no entry for it. */
  private static RunIterator find(RunIterator run, byte[] key) {
    run.seek(key);
    while (Arrays.equals(run.key(), key)) {
      if (run.isLoaded()) {
        return run;
      }
      run.load();
    }
    return null;
  }

  /** Neighbours in a level can share a boundary key, so the end breaks ties. */
  private static int compare(Table a, Table b) {
    if (a.level() != b.level()) {
      return Integer.compare(a.level(), b.level());
    }
    int order = Arrays.compareUnsigned(a.keys().first(), b.keys().first());
    return order != 0 ? order : Arrays.compareUnsigned(a.keys().end(), b.keys().end());
  }
}
