package io.levee.leveldb.engine;

import io.levee.engine.Engine;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Objects;
import java.util.function.Function;

/**
 * The settings of an engine's {@link io.levee.store.Scrubber}.
 *
 * @param intervalMillis the time from the end of one pass to the start of the next; 0 for passes on
 *     request only
 * @param bytesPerSecond the most that a pass reads
 * @param clock dates passes and findings
 * @param keyDescriber given the engine to read, returns a function that describes the keys of one
 *     segment's damaged values for an operator
 */
public record ScrubOptions(
    long intervalMillis,
    long bytesPerSecond,
    InstantSource clock,
    Function<Engine, Function<byte[], String>> keyDescriber) {

  /** A pass every week, at 4 MiB/s. Keys are described in hexadecimal. */
  public static final ScrubOptions DEFAULT =
      new ScrubOptions(
          7 * 86_400_000L,
          4 << 20,
          InstantSource.system(),
          engine -> key -> "key " + HexFormat.of().formatHex(key));

  /** Ten years. */
  public static final long MAX_INTERVAL_MILLIS = 3650 * 86_400_000L;

  /** The lowest {@link #bytesPerSecond}. */
  public static final long MIN_BYTES_PER_SECOND = 64 << 10;

  /** The highest {@link #bytesPerSecond}. */
  public static final long MAX_BYTES_PER_SECOND = 1L << 40;

  public ScrubOptions {
    OptionValues.within("intervalMillis", intervalMillis, 0, MAX_INTERVAL_MILLIS);
    OptionValues.within(
        "bytesPerSecond", bytesPerSecond, MIN_BYTES_PER_SECOND, MAX_BYTES_PER_SECOND);
    Objects.requireNonNull(clock, "clock");
    Objects.requireNonNull(keyDescriber, "keyDescriber");
  }
}
