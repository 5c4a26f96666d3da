package io.levee.faults.embedded;

import io.levee.faults.embedded.RawFiles.Kind;
import io.levee.faults.embedded.child.Settings;
import io.levee.faults.embedded.child.Settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;

/** Watches the files of a running store for signs of age. */
final class Ageing {

  enum Sign {
    /** The index holds a value that was written to stay in the commit log. */
    VALUES_MOVED,
    SEGMENTS_FREED,
    SEGMENTS_REUSED,
    TABLES_COMPACTED
  }

  private final Settings settings;
  private final Set<Sign> signs = EnumSet.noneOf(Sign.class);
  private final Set<String> tables = new HashSet<>();

  Ageing(Settings settings) {
    this.settings = settings;
  }

  void observe(Path store) throws IOException {
    RawFiles raw = RawFiles.parse(store);
    note(Sign.VALUES_MOVED, raw.copies().stream().anyMatch(this::isMoved));
    note(Sign.SEGMENTS_REUSED, raw.hasReusedSegment());
    note(Sign.TABLES_COMPACTED, !raw.files(Kind.TABLE).containsAll(tables));
    tables.addAll(raw.files(Kind.TABLE));
    int newest =
        raw.files(Kind.SEGMENT).stream()
            .mapToInt(name -> Integer.parseInt(name.replace("segment-", "")))
            .max()
            .orElse(0);
    note(Sign.SEGMENTS_FREED, raw.files(Kind.SEGMENT).size() < newest);
  }

  private void note(Sign sign, boolean present) {
    if (present) {
      signs.add(sign);
    }
  }

  private boolean isMoved(Copy copy) {
    return copy.key().startsWith("2")
        && copy.value().length >= settings.get(Setting.LOG_VALUE_BYTES)
        && (Kind.TABLE.matches(copy.file()) || Kind.INDEX_LOG.matches(copy.file()));
  }

  Set<Sign> signs() {
    return signs;
  }

  /** Returns whether the store shows every sign that its options allow. */
  boolean isComplete() {
    boolean logsValues = settings.get(Setting.LOG_VALUE_BYTES) != Settings.NO_LOGGED_VALUES;
    return signs.size() == Sign.values().length - (logsValues ? 0 : 1);
  }
}
