package io.levee.perf.contest;

import io.levee.perf.process.DiskCounters;
import io.levee.perf.process.Processes;
import io.levee.perf.result.Turn;
import io.levee.perf.work.Done;
import io.levee.perf.work.StoredFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * What a process has used since it began, as the operating system counts it. What Linux alone tells
 * is left out elsewhere.
 *
 * @param processorNanos of all threads
 * @param writtenBytes given to the disk, or waiting for it. What was deleted while it waited never
 *     reached the disk, and does not count
 * @param flushes how often the disk was told to forget nothing; by all processes that use it
 * @param diskBytes of the files below the directory now
 */
record Usage(long processorNanos, long writtenBytes, long flushes, long diskBytes) {

  /** Those that are about all that a process did in a turn. */
  static final List<String> OF_WHOLE_TURN =
      List.of("processor_us", "written_per_byte", "flushes_per_operation", "settled_per_second");

  /** Those that only a process has that comes to rest. */
  static final List<String> OF_SETTLING = List.of("settling_ms", "settled_per_second");

  /** Those that only a store in this process has. */
  static final List<String> OF_THIS_PROCESS = List.of(Memory.LIVE_HEAP, Memory.NATIVE, "disk_mb");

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

  /** Without a look at the files: that of a large store would pass for its work. */
  private static Usage ofProcess(ProcessHandle process) throws IOException {
    String io = "/proc/" + process.pid() + "/io";
    return new Usage(
        Processes.cpuNanos(List.of(process)),
        fromProc(io, "write_bytes:") - Math.max(0, fromProc(io, "cancelled_write_bytes:")),
        UNKNOWN,
        UNKNOWN);
  }

  /**
   * Waits until the process has nothing left to do of what it was asked for. A store may go on to
   * rewrite its files: that belongs to its turn, and must not disturb the next one.
   *
   * @return for how many seconds it went on, in steps of {@code lookMillis}; after ten nobody waits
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

  /** The number in the line that begins with {@code name}; negative without one. */
  static long fromProc(String file, String name) throws IOException {
    if (!Files.isReadable(Path.of(file))) {
      return UNKNOWN;
    }
    try (Stream<String> lines = Files.lines(Path.of(file))) {
      return lines
          .filter(line -> line.startsWith(name))
          .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
          .findFirst()
          .orElse(UNKNOWN);
    }
  }

  /** What was used since then; of the disk, what is in use now. */
  Usage since(Usage before) {
    return new Usage(
        processorNanos - before.processorNanos,
        writtenBytes - before.writtenBytes,
        flushes - before.flushes,
        diskBytes);
  }

  /** The turn in which it was used, after which the process worked on for so many seconds. */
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
