package io.levee.faults.store.repair;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.levee.faults.system.Damage;
import io.levee.faults.system.Damage.Operation;
import io.levee.faults.system.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * One flipped byte, one zeroed block of 4 KiB, or one deleted file.
 *
 * @param bits the bits of the byte that are flipped
 */
record RepairFault(Operation operation, Path file, int offset, int bits) {

  private static final int BLOCK_BYTES = 4096;
  private static final int EDGE_BYTES = 64;

  /** The kinds of file, each as often as its weight. */
  private static final List<String> KINDS =
      List.of(
          "N.sst",
          "N.sst",
          "N.sst",
          "N.sst",
          "N.sst",
          "segment-N",
          "segment-N",
          "segment-N",
          "segment-N",
          "N.log",
          "N.log",
          "N.log",
          "MANIFEST-N",
          "MANIFEST-N",
          "CURRENT",
          "levee.tail",
          "levee.closed");

  /** Chooses a kind of file, then a file, then a region, so that small parts are hit as well. */
  static RepairFault choose(Path store, SplittableRandom random) throws IOException {
    Map<String, List<Path>> byKind = new TreeMap<>();
    for (Path file : Directories.list(store)) {
      if (Files.isRegularFile(store.resolve(file)) && Files.size(store.resolve(file)) > 0) {
        byKind.computeIfAbsent(Damage.kind(file), kind -> new ArrayList<>()).add(file);
      }
    }
    List<String> kinds = KINDS.stream().filter(byKind::containsKey).toList();
    List<Path> files = byKind.get(kinds.get(random.nextInt(kinds.size())));
    Path file = files.get(random.nextInt(3) == 0 ? files.size() - 1 : random.nextInt(files.size()));
    int offset = aim(Files.readAllBytes(store.resolve(file)), random);
    return switch (random.nextInt(5)) {
      case 0 -> new RepairFault(Operation.DELETE, file, 0, 0);
      case 1, 2 -> new RepairFault(Operation.FLIP, file, offset, random.nextInt(1, 256));
      default -> new RepairFault(Operation.ZERO, file, offset - offset % BLOCK_BYTES, 0);
    };
  }

  private static int aim(byte[] bytes, SplittableRandom random) {
    int used = bytes.length;
    while (used > 1 && bytes[used - 1] == 0) {
      used--;
    }
    return switch (random.nextInt(6)) {
      case 0 -> random.nextInt(Math.min(used, EDGE_BYTES)); // a header
      case 1 -> random.nextInt(Math.min(used, BLOCK_BYTES)); // checkpoint, names and counters
      case 2 -> used - 1 - random.nextInt(Math.min(used, EDGE_BYTES)); // a footer, the last commit
      case 3 -> used - 1 - random.nextInt(1 + used / 100); // an index block, the newest commits
      default -> random.nextInt(used);
    };
  }

  /** How many bytes the fault can make unreadable. In a table, those are whole blocks. */
  int reach() {
    boolean table = file.toString().endsWith(".sst");
    return switch (operation) {
      case FLIP -> table ? BLOCK_BYTES : 1;
      case ZERO -> table ? 2 * BLOCK_BYTES : BLOCK_BYTES;
      default -> Integer.MAX_VALUE;
    };
  }

  /** Makes {@code copy} the damaged form of {@code store}. The other files are hard links. */
  void apply(Path store, Path copy) throws IOException {
    Directories.delete(copy);
    Files.createDirectories(copy);
    for (Path name : Directories.list(store)) {
      Path original = store.resolve(name);
      if (name.getNameCount() == 1
          && Files.isRegularFile(original, NOFOLLOW_LINKS)
          && !name.equals(file)) {
        Files.createLink(copy.resolve(name), original);
      }
    }
    if (operation != Operation.DELETE) {
      byte[] bytes = Files.readAllBytes(store.resolve(file));
      if (operation == Operation.FLIP) {
        bytes[offset] ^= (byte) bits;
      } else {
        Arrays.fill(bytes, offset, Math.min(bytes.length, offset + BLOCK_BYTES), (byte) 0);
      }
      Files.write(copy.resolve(file), bytes);
    }
  }

  @Override
  public String toString() {
    return switch (operation) {
      case FLIP -> "flip bits %02x of byte %d in %s".formatted(bits, offset, file);
      case ZERO -> "zero the block at " + offset + " in " + file;
      default -> "delete " + file;
    };
  }
}
