package io.levee.narayana;

import io.levee.store.worker.ConsumerLog;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The counter that a transaction log shares with the stores' prepared branches, each of which has
 * its value as the owner. A value is synced to the log before a branch gets it, so only an outdated
 * log can lack it, whatever crashes. It rises at most once a second, to bound those syncs.
 *
 * <p>The file has one record for each run: {@code random id u64, count u64}. A single number would
 * not do, because an old copy can count past a store that is registered late.
 */
final class LogCounter {

  private static final String FILE = "levee-counter";
  private static final Pattern VALUE = Pattern.compile("levee-log ([0-9a-f]{16}) ([0-9]{1,18})");
  private static final int RECORD_BYTES = 16;
  private static final long STEP_NANOS = Duration.ofSeconds(1).toNanos();

  private final Path log;
  private final long run = new SecureRandom().nextLong();
  private long offset = -1; // of this run's record, once it is chosen
  private long count;
  private long nextStepNanos = System.nanoTime();
  private Optional<String> value = Optional.empty();

  LogCounter(Path log) {
    this.log = log;
  }

  /** Returns the value for a branch that is about to prepare. A failed write keeps the last one. */
  synchronized Optional<String> next() {
    if (System.nanoTime() - nextStepNanos >= 0) {
      try {
        write(++count);
        value = Optional.of("levee-log %016x ".formatted(run) + count);
      } catch (IOException e) {
        ConsumerLog.warn(
            "Cannot write %s. Until that works, an outdated copy of this log can go unnoticed."
                .formatted(log.resolve(FILE)),
            e);
      }
      nextStepNanos = System.nanoTime() + STEP_NANOS;
    }
    return value;
  }

  private void write(long newCount) throws IOException {
    // Unlike a FileChannel, both of these survive an interrupt.
    try (RandomAccessFile file = new RandomAccessFile(log.resolve(FILE).toFile(), "rw")) {
      offset = offset < 0 ? file.length() / RECORD_BYTES * RECORD_BYTES : offset;
      file.seek(offset);
      file.write(ByteBuffer.allocate(RECORD_BYTES).putLong(run).putLong(newCount).array());
      file.getFD().sync();
    }
    // A power cut could otherwise lose a new file's name, and the current log would be refused.
    // Windows cannot open a directory, and journals names itself.
    if (value.isEmpty() && File.separatorChar == '/') {
      try (AsynchronousFileChannel directory = AsynchronousFileChannel.open(log)) {
        directory.force(true);
      }
    }
  }

  /** Returns a test for the owners that are values of a counter, and that this log lacks. */
  static Predicate<String> missingFrom(Path log) throws IOException {
    Path file = log.resolve(FILE);
    ByteBuffer runs =
        ByteBuffer.wrap(Files.notExists(file) ? new byte[0] : Files.readAllBytes(file));
    Map<Long, Long> counts = new HashMap<>();
    while (runs.remaining() >= RECORD_BYTES) {
      counts.put(runs.getLong(), runs.getLong());
    }
    return owner -> {
      Matcher value = VALUE.matcher(owner);
      return value.matches()
          && counts.getOrDefault(Long.parseUnsignedLong(value.group(1), 16), 0L)
              < Long.parseLong(value.group(2));
    };
  }
}
