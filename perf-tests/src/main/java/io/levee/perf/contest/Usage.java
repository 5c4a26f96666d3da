package io.levee.perf.contest;

import io.levee.perf.process.DiskCounters;
import io.levee.perf.process.Processes;
import io.levee.perf.result.Turn;
import io.levee.perf.work.Done;
import io.levee.perf.work.StoredFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * A process's resource use since its start. Counters that only Linux has are omitted elsewhere.
 *
 * @param processorNanos the CPU time of all threads
 * @param writtenBytes written to the disk or waiting in the page cache. Data that was deleted
 *     before its writeback does not count
 * @param flushes the disk's cache flushes, by all processes
 * @param diskBytes the current size of the files in the directory
 */
record Usage(long processorNanos, long writtenBytes, long flushes, long diskBytes) {

  /** The metrics that cover everything a process did in a round. */
  static final List<String> OF_WHOLE_TURN =
      List.of("processor_us", "written_per_byte", "flushes_per_operation", "settled_per_second");

  /** The metrics that need a process which becomes idle after a round. */
  static final List<String> OF_SETTLING = List.of("settling_ms", "settled_per_second");

  private static final int UNKNOWN = -1;
  private static final long LONGEST_WORK_NANOS = 10_000_000_000L;

  static Usage now(ProcessHandle handle, Path directory) throws IOException {
    Usage process = ofProcess(handle);
    return new Usage(
        process.processorNanos,
        process.writtenBytes,
        DiskCounters.flushes(directory),
        StoredFiles.bytes(directory));
  }

  /** Omits the file sizes, because scanning a large store would count as its work. */
  private static Usage ofProcess(ProcessHandle process) throws IOException {
    Path io = Path.of("/proc/" + process.pid() + "/io");
    long written = Processes.number(io, "write_bytes:").orElse((long) UNKNOWN);
    long cancelled = Processes.number(io, "cancelled_write_bytes:").orElse(0L);
    return new Usage(Processes.cpuNanos(List.of(process)), written - cancelled, UNKNOWN, UNKNOWN);
  }

  /**
   * Waits until the process is idle. Background work, such as compaction, belongs to the round that
   * caused it and must not disturb the next one.
   *
   * @return the seconds of background work, in steps of {@code lookMillis}; it gives up after ten
   */
  static double awaitQuiet(ProcessHandle process, long lookMillis)
      throws IOException, InterruptedException {
    long begin = System.nanoTime();
    long busyNanos = 0;
    Usage before = ofProcess(process);
    while (busyNanos < LONGEST_WORK_NANOS) {
      TimeUnit.MILLISECONDS.sleep(lookMillis);
      Usage now = ofProcess(process);
      if (now.since(before).isIdle(lookMillis)) {
        break;
      }
      busyNanos = System.nanoTime() - begin;
      before = now;
    }
    return busyNanos / 1e9;
  }

  private boolean isIdle(long millis) {
    return processorNanos <= TimeUnit.MILLISECONDS.toNanos(millis) / 10 && writtenBytes == 0;
  }

  /** Returns the use since {@code before}. The disk space is the current one, not a difference. */
  Usage since(Usage before) {
    return new Usage(
        processorNanos - before.processorNanos,
        writtenBytes - before.writtenBytes,
        flushes - before.flushes,
        diskBytes);
  }

  /** Builds the round's result from this use and the seconds of background work after it. */
  Turn toTurn(Done done, double settlingSeconds) {
    Map<String, Double> figures = new LinkedHashMap<>();
    double operations = Math.max(1, done.operations());
    figures.put(Turn.PER_SECOND, done.operations() / done.seconds());
    figures.put("settling_ms", settlingSeconds * 1e3);
    figures.put("settled_per_second", done.operations() / (done.seconds() + settlingSeconds));
    if (done.nanos().getTotalCount() > 0) {
      figures.put("p50_ms", done.nanos().getValueAtPercentile(50) / 1e6);
      figures.put("p99_ms", done.nanos().getValueAtPercentile(99) / 1e6);
      figures.put("p999_ms", done.nanos().getValueAtPercentile(99.9) / 1e6);
      figures.put("max_ms", done.nanos().getMaxValue() / 1e6);
    }
    figures.put("processor_us", processorNanos / 1e3 / operations);
    if (writtenBytes > UNKNOWN && done.payloadBytes() > 0) {
      figures.put("written_per_byte", (double) writtenBytes / done.payloadBytes());
    }
    if (flushes > UNKNOWN) {
      figures.put("flushes_per_operation", flushes / operations);
    }
    figures.put("disk_mb", diskBytes / 1e6);
    figures.putAll(done.figures());
    figures.values().removeIf(value -> value.isNaN()); // what Done leaves out
    return new Turn(figures, encoded(done.nanos()), done.stalls(), done.series());
  }

  private static String encoded(Histogram nanos) {
    if (nanos.getTotalCount() == 0) {
      return "";
    }
    ByteBuffer buffer = ByteBuffer.allocate(nanos.getNeededByteBufferCapacity());
    int length = nanos.encodeIntoCompressedByteBuffer(buffer);
    return Base64.getEncoder().encodeToString(java.util.Arrays.copyOf(buffer.array(), length));
  }
}
