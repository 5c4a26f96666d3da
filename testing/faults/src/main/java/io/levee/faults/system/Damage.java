package io.levee.faults.system;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** One change to one file of a store. */
public record Damage(Operation operation, Path file, int offset, int length, int bit) {

  /** What is done to the file. */
  public enum Operation {
    FLIP,
    ZERO,
    TRUNCATE,
    DELETE
  }

  private static final String NATIVE_DIRECTORY = "levee.native";
  private static final List<Integer> BLOCK_SIZES = List.of(16, 512, 4096);

  /** Chooses among file kinds, not files, so that many segments do not crowd out one marker. */
  public static Damage choose(Path store, SplittableRandom random) throws IOException {
    Map<String, List<Path>> byKind = new TreeMap<>();
    for (Path file : Directories.list(store)) {
      byKind.computeIfAbsent(kind(file), kind -> new ArrayList<>()).add(file);
    }
    List<List<Path>> kinds = List.copyOf(byKind.values());
    while (true) {
      List<Path> files = kinds.get(random.nextInt(kinds.size()));
      Path file =
          files.get(random.nextInt(3) == 0 ? files.size() - 1 : random.nextInt(files.size()));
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
    int draw = random.nextInt(10);
    if (draw == 0) {
      return Optional.of(new Damage(Operation.DELETE, file, 0, 0, 0));
    }
    Path path = store.resolve(file);
    if (!Files.isRegularFile(path, NOFOLLOW_LINKS) || Files.size(path) == 0) {
      return Optional.empty();
    }
    byte[] bytes = Files.readAllBytes(path);
    int offset = random.nextBoolean() ? aim(bytes, random) : random.nextInt(bytes.length);
    if (draw <= 2) {
      int length = random.nextInt(5) == 0 ? 0 : offset;
      return Optional.of(new Damage(Operation.TRUNCATE, file, length, bytes.length - length, 0));
    }
    if (draw <= 6) {
      return Optional.of(new Damage(Operation.FLIP, file, offset, 1, random.nextInt(8)));
    }
    int block = BLOCK_SIZES.get(random.nextInt(BLOCK_SIZES.size()));
    int start = offset - offset % block;
    int length = Math.min(block, bytes.length - start);
    boolean alreadyZero = Arrays.equals(bytes, start, start + length, new byte[length], 0, length);
    return alreadyZero
        ? Optional.empty()
        : Optional.of(new Damage(Operation.ZERO, file, start, length, 0));
  }

  /** Headers, footers, table indexes and the newest records are at the ends of the used part. */
  private static int aim(byte[] bytes, SplittableRandom random) {
    int used = bytes.length;
    while (used > 1 && bytes[used - 1] == 0) {
      used--;
    }
    return switch (random.nextInt(4)) {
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

  /** Changes the file in {@code store}. */
  public void applyTo(Path store) throws IOException {
    Path path = store.resolve(file);
    if (operation == Operation.DELETE) {
      Directories.delete(path);
      return;
    }
    try (RandomAccessFile out = new RandomAccessFile(path.toFile(), "rw")) {
      out.seek(offset);
      if (operation == Operation.TRUNCATE) {
        out.setLength(offset);
      } else if (operation == Operation.ZERO) {
        out.write(new byte[length]);
      } else {
        int flipped = out.read() ^ (1 << bit);
        out.seek(offset);
        out.write(flipped);
      }
    }
  }

  @Override
  public String toString() {
    return switch (operation) {
      case FLIP -> "flip bit " + bit + " of byte " + offset + " in " + file;
      case ZERO -> "zero " + length + " bytes at " + offset + " in " + file;
      case TRUNCATE ->
          "truncate " + file + " from " + (offset + length) + " to " + offset + " bytes";
      case DELETE -> "delete " + file;
    };
  }
}
