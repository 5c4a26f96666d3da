package io.levee.faults.system;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * One change to one file of a store.
 *
 * @param bit the one that is flipped; it also varies random bytes
 */
public record Damage(Operation operation, Path file, int offset, int length, int bit) {

  /** What is done to the file. */
  public enum Operation {
    FLIP,
    ZERO,
    RANDOM,
    /**
     * Four bytes that a CRC-32C cannot tell from one wrong byte after them. Random damage of a 64
     * KiB value does this once in 260 times, which is too rare for a campaign.
     */
    MIMIC,
    TRUNCATE,
    DELETE
  }

  private static final String NATIVE_DIRECTORY = "levee.native";
  private static final List<Integer> BLOCK_SIZES = List.of(16, 512, 4096);

  /** The CRC-32C polynomial without its last byte, which is 1. */
  private static final byte[] POLYNOMIAL = {(byte) 0xF1, 0x76, (byte) 0xEC, 0x05};

  /**
   * Chooses a kind by its weight, and then a file of it, so that many segments do not crowd out one
   * marker. It prefers the last file of a kind.
   */
  public static <T> T pick(
      List<T> all,
      Function<T, String> kind,
      ToIntFunction<String> weight,
      SplittableRandom random) {
    List<List<T>> kinds = new ArrayList<>();
    all.stream()
        .collect(Collectors.groupingBy(kind, TreeMap::new, Collectors.toList()))
        .forEach(
            (name, files) -> kinds.addAll(Collections.nCopies(weight.applyAsInt(name), files)));
    List<T> files = kinds.get(random.nextInt(kinds.size()));
    return files.get(random.nextInt(3) == 0 ? files.size() - 1 : random.nextInt(files.size()));
  }

  /** Draws damage to a file of any kind. */
  public static Damage choose(Path store, SplittableRandom random) throws IOException {
    while (true) {
      Path file = pick(Directories.list(store), Damage::kind, kind -> 1, random);
      Optional<Damage> damage = draw(store, file, random);
      // The native library is slow to test, because each trial needs a new JVM.
      if (damage.isPresent() && (!damage.get().hitsNativeLibrary() || random.nextInt(30) == 0)) {
        return damage.get();
      }
    }
  }

  public static String kind(Path file) {
    return file.toString().replaceAll("\\d+", "N");
  }

  /** Draws damage to one file. Empty if the drawn operation would not change it. */
  public static Optional<Damage> draw(Path store, Path file, SplittableRandom random)
      throws IOException {
    Path path = store.resolve(file);
    if (!Files.isRegularFile(path, NOFOLLOW_LINKS) || Files.size(path) == 0) {
      return Optional.of(deletion(file)).filter(any -> random.nextInt(10) == 0);
    }
    byte[] bytes = Files.readAllBytes(path);
    int offset = random.nextInt(3) > 0 ? aim(bytes, random) : random.nextInt(bytes.length);
    Damage damage = at(file, bytes.length, offset, random);
    int length = damage.operation == Operation.ZERO ? damage.length : 0;
    boolean alreadyZero =
        length > 0
            && Arrays.equals(
                bytes, damage.offset, damage.offset + length, new byte[length], 0, length);
    return alreadyZero ? Optional.empty() : Optional.of(damage);
  }

  /** Draws damage that hits the byte at {@code offset} in a file of {@code size} bytes. */
  public static Damage at(Path file, int size, int offset, SplittableRandom random) {
    int block = BLOCK_SIZES.get(random.nextInt(BLOCK_SIZES.size()));
    int start = offset - offset % block;
    int length = Math.min(block, size - start);
    int cut = random.nextInt(5) == 0 ? 0 : offset;
    int bit = random.nextInt(8);
    return switch (random.nextInt(12)) {
      case 0, 1, 2 -> new Damage(Operation.FLIP, file, offset, 1, bit);
      case 3, 4 -> new Damage(Operation.ZERO, file, start, length, 0);
      case 5, 6 -> new Damage(Operation.RANDOM, file, start, length, bit);
      case 7, 8 -> new Damage(Operation.MIMIC, file, offset, Math.min(4, size - offset), 0);
      case 9, 10 -> truncation(file, cut, size);
      default -> deletion(file);
    };
  }

  public static Damage truncation(Path file, int offset, int size) {
    return new Damage(Operation.TRUNCATE, file, offset, size - offset, 0);
  }

  public static Damage deletion(Path file) {
    return new Damage(Operation.DELETE, file, 0, 0, 0);
  }

  /** Returns the length without the zeros with which files are preallocated. */
  public static int usedBytes(byte[] bytes) {
    int used = bytes.length;
    while (used > 0 && bytes[used - 1] == 0) {
      used--;
    }
    return used;
  }

  /** Headers, footers, table indexes and the newest records are at the ends of the used part. */
  public static int aim(byte[] bytes, SplittableRandom random) {
    int used = Math.max(1, usedBytes(bytes));
    return switch (random.nextInt(5)) {
      case 0 -> random.nextInt(Math.min(used, 64));
      case 1 -> used - 1 - random.nextInt(Math.min(used, 64));
      case 2 -> used - 1 - random.nextInt(Math.min(used, 2048));
      default -> random.nextInt(used);
    };
  }

  /** Returns whether the file is the copy of the native library. */
  public boolean hitsNativeLibrary() {
    return file.startsWith(NATIVE_DIRECTORY);
  }

  /** Changes the file in {@code store}, in the same way each time. */
  public void applyTo(Path store) throws IOException {
    Path path = store.resolve(file);
    if (operation == Operation.DELETE) {
      Directories.delete(path);
      return;
    }
    try (RandomAccessFile out = new RandomAccessFile(path.toFile(), "rw")) {
      if (operation == Operation.TRUNCATE) {
        out.setLength(offset);
        return;
      }
      byte[] bytes = new byte[length];
      out.seek(offset);
      if (operation != Operation.ZERO) {
        out.readFully(bytes);
        SplittableRandom noise = new SplittableRandom(8L * offset + bit);
        for (int i = 0; i < length; i++) {
          int mask = operation == Operation.MIMIC ? POLYNOMIAL[i] : noise.nextInt(1, 256);
          bytes[i] = (byte) (bytes[i] ^ (operation == Operation.FLIP ? 1 << bit : mask));
        }
        out.seek(offset);
      }
      out.write(bytes);
    }
  }

  @Override
  public String toString() {
    return switch (operation) {
      case FLIP -> "flip bit " + bit + " of byte " + offset + " in " + file;
      case ZERO, RANDOM, MIMIC ->
          "%s %d bytes at %d in %s".formatted(operation, length, offset, file);
      case TRUNCATE ->
          "truncate " + file + " from " + (offset + length) + " to " + offset + " bytes";
      case DELETE -> "delete " + file;
    };
  }
}
