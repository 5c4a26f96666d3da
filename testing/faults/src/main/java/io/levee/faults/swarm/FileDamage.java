package io.levee.faults.swarm;

import io.levee.faults.swarm.RawFiles.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/** One damaged place: the bytes from {@code start} up to {@code end} of one file. */
record FileDamage(Operation operation, String file, int start, int end) {

  enum Operation {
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

  /** The CRC-32C polynomial without its last byte, which is 1. */
  private static final byte[] POLYNOMIAL = {(byte) 0xF1, 0x76, (byte) 0xEC, 0x05};

  private static final List<Kind> KINDS =
      List.of(
          Kind.SEGMENT,
          Kind.SEGMENT,
          Kind.SEGMENT,
          Kind.SEGMENT,
          Kind.TABLE,
          Kind.TABLE,
          Kind.TABLE,
          Kind.TABLE,
          Kind.INDEX_LOG,
          Kind.INDEX_LOG,
          Kind.INDEX_LOG,
          Kind.MANIFEST,
          Kind.SPARE,
          Kind.MARKER);

  /** Half of the damage is aimed at one of {@code targets}, because most stored bytes are dead. */
  static FileDamage choose(RawFiles store, List<Copy> targets, SplittableRandom random) {
    while (true) {
      Kind kind = oneOf(KINDS, random);
      List<Copy> inKind = targets.stream().filter(copy -> kind.matches(copy.file())).toList();
      if (!inKind.isEmpty() && random.nextBoolean()) {
        Copy target = oneOf(inKind, random);
        return at(store, target.file(), random.nextInt(target.start(), target.end()), random);
      }
      if (!store.files(kind).isEmpty()) {
        String file = oneOf(store.files(kind), random);
        int used = used(store.content(file));
        if (used > 0) {
          return at(store, file, aim(used, random), random);
        }
      }
    }
  }

  /** Damages the newest writes of the index, which a start may take for a torn write. */
  static FileDamage inNewestIndexWrites(RawFiles store, SplittableRandom random) {
    List<String> logs = store.files(Kind.INDEX_LOG);
    String file = logs.get(logs.size() - 1);
    int used = used(store.content(file));
    return used == 0
        ? choose(store, List.of(), random)
        : at(store, file, used - 1 - random.nextInt(Math.min(used, 1024)), random);
  }

  /** Files are preallocated with zeros. */
  private static int used(byte[] bytes) {
    int used = bytes.length;
    while (used > 0 && bytes[used - 1] == 0) {
      used--;
    }
    return used;
  }

  /** Headers, footers and the newest records are at the ends. */
  private static int aim(int used, SplittableRandom random) {
    return switch (random.nextInt(5)) {
      case 0 -> random.nextInt(Math.min(used, 64));
      case 1 -> used - 1 - random.nextInt(Math.min(used, 256));
      default -> random.nextInt(used);
    };
  }

  private static FileDamage at(RawFiles store, String file, int offset, SplittableRandom random) {
    int length = store.content(file).length;
    int block = oneOf(List.of(16, 512, 4096), random);
    int blockStart = offset - offset % block;
    int blockEnd = Math.min(length, blockStart + block);
    return switch (random.nextInt(10)) {
      case 0, 1 -> new FileDamage(Operation.FLIP, file, offset, offset + 1);
      case 2, 3 -> new FileDamage(Operation.ZERO, file, blockStart, blockEnd);
      case 4, 5 -> new FileDamage(Operation.RANDOM, file, blockStart, blockEnd);
      case 6, 7 -> new FileDamage(Operation.MIMIC, file, offset, Math.min(length, offset + 4));
      case 8 -> new FileDamage(Operation.TRUNCATE, file, offset, length);
      default -> new FileDamage(Operation.DELETE, file, 0, length);
    };
  }

  private static <T> T oneOf(List<T> values, SplittableRandom random) {
    return values.get(random.nextInt(values.size()));
  }

  boolean touches(Copy copy) {
    return copy.file().equals(file) && copy.start() < end && start < copy.end();
  }

  void applyTo(Path store, SplittableRandom random) throws IOException {
    Path path = store.resolve(file);
    if (operation == Operation.DELETE) {
      Files.delete(path);
      return;
    }
    byte[] bytes = Files.readAllBytes(path);
    for (int i = start; i < end; i++) {
      int changed =
          switch (operation) {
            case FLIP -> bytes[i] ^ 1 << random.nextInt(8);
            case RANDOM -> random.nextInt();
            case MIMIC -> bytes[i] ^ POLYNOMIAL[i - start];
            default -> 0;
          };
      bytes[i] = (byte) changed;
    }
    Files.write(path, operation == Operation.TRUNCATE ? Arrays.copyOf(bytes, start) : bytes);
  }

  @Override
  public String toString() {
    return "%s %s [%s, %s)".formatted(operation.name().toLowerCase(Locale.ROOT), file, start, end);
  }
}
