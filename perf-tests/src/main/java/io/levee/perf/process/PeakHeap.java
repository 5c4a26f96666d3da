package io.levee.perf.process;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The highest heap use in the output of {@code -Xlog:gc}, in MiB. Both values are 0 before the
 * first collection.
 *
 * @param beforeCollection includes garbage, so it mostly reflects the size of the heap
 * @param afterCollection an upper bound of the live data at the collections
 */
public record PeakHeap(long beforeCollection, long afterCollection) {

  private static final Pattern COLLECTION = Pattern.compile("(\\d+)M->(\\d+)M\\(");

  /** Reads the logs of one or more JVMs. */
  public static PeakHeap of(String gcLog) {
    long before = 0;
    long after = 0;
    for (Matcher sizes = COLLECTION.matcher(gcLog); sizes.find(); ) {
      before = Math.max(before, Long.parseLong(sizes.group(1)));
      after = Math.max(after, Long.parseLong(sizes.group(2)));
    }
    return new PeakHeap(before, after);
  }
}
