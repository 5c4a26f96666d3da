package io.levee.testkit.fuzz;

import io.levee.testkit.Seeds;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Runs a fuzz target on random mutations of valid inputs, so the build covers it without Jazzer.
 */
public final class Mutations {

  private static final byte[] BOUNDARIES = {0, 1, 0x7F, (byte) 0x80, (byte) 0xFF};

  private Mutations() {}

  /** Runs every valid input, then {@code count} mutations unless {@link Seeds} asks for more. */
  public static void run(List<byte[]> valid, int count, Consumer<byte[]> target) {
    valid.forEach(target);
    long seed = Seeds.next();
    int operations = Seeds.operations(count);
    Random random = new Random(seed);
    for (int i = 0; i < operations; i++) {
      byte[] input = valid.get(random.nextInt(valid.size()));
      for (int left = 1 + random.nextInt(3); left > 0 && input.length > 0; left--) {
        input = mutate(input, random);
      }
      try {
        target.accept(input);
      } catch (RuntimeException | AssertionError e) {
        String hex = HexFormat.of().formatHex(input);
        throw new AssertionError("input " + hex + "; " + Seeds.replay(seed, operations), e);
      }
    }
  }

  private static byte[] mutate(byte[] input, Random random) {
    byte[] bytes = input.clone();
    int at = random.nextInt(bytes.length);
    int end = Math.min(bytes.length, at + 1 + random.nextInt(10));
    switch (random.nextInt(5)) {
      case 0 -> bytes[at] = (byte) (bytes[at] ^ (1 << random.nextInt(8)));
      case 1 -> bytes[at] = (byte) random.nextInt(256);
      case 2 -> Arrays.fill(bytes, at, end, BOUNDARIES[random.nextInt(BOUNDARIES.length)]);
      case 3 -> bytes = Arrays.copyOf(bytes, at);
      default -> {
        bytes = Arrays.copyOf(bytes, bytes.length + end - at);
        System.arraycopy(input, at, bytes, end, input.length - at);
      }
    }
    return bytes;
  }
}
