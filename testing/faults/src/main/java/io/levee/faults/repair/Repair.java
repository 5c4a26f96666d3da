package io.levee.faults.repair;

import io.levee.faults.check.Stores;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Round;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Finding;
import io.levee.faults.repair.RepairSample.Contents;
import io.levee.faults.system.Damage;
import io.levee.faults.system.Directories;
import io.levee.leveldb.StoreRepair;
import io.levee.store.NameResolver;
import io.levee.store.ProgressListener;
import io.levee.store.RepairReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Damages one file in a copy of the sample, repairs it, and compares the result and the report with
 * what was stored. A message may be lost only if the damaged place held its only copy.
 */
public enum Repair implements Fault<RepairSample> {
  /** Flips some bits of one byte. */
  FLIP,
  /** Zeroes a block of 4 KiB. */
  ZERO,
  DELETE;

  private static final int BLOCK_BYTES = 4096;

  @Override
  public Heal inject(Round<? extends RepairSample> round) throws IOException {
    Run run = round.run();
    RepairSample sample = round.topology();
    List<Damage> damage = choose(sample.directory(), round.random());
    Path file = damage.get(0).file();
    Path damaged = run.directory().resolve("damaged");
    Path repaired = run.directory().resolve("repaired");
    link(sample.directory(), damaged, file);
    for (Damage each : damage) {
      each.applyTo(damaged);
    }
    String trial = "%s (%s): ".formatted(damage, sample);
    run.history().note(trial);

    Directories.delete(repaired);
    List<String> before = RepairSample.listing(damaged);
    RepairReport report =
        StoreRepair.repair(
            damaged, repaired, sample.options(), NameResolver.NONE, ProgressListener.NONE);
    Finding.DESTROYED_EVIDENCE.unless(
        before.equals(RepairSample.listing(damaged)), trial + "the repair changed its source");
    List<String> faults = Stores.faults(repaired);
    Finding.INCONSISTENT.unless(faults.isEmpty(), trial + faults);
    Contents contents = sample.read(repaired);
    int lost = contents.missing().cardinality();
    boolean changed = lost > 0 || contents.consumedAgain() > 0 || contents.misplaced() > 0;
    Finding.UNREPORTED.unless(
        !(changed && report.lossless())
            && (!report.exact() || lost <= report.lost())
            && contents.consumedAgain() <= report.mayRedeliver(),
        "%s%d lost, %d consumed again, %d in another queue, but the report says %s"
            .formatted(
                trial, lost, contents.consumedAgain(), contents.misplaced(), report.lines()));
    if (lost > 0) {
      Finding.LOST.unless(
          lost <= reach(file) / sample.shape().leastStoredBytes() + 2,
          trial + lost + " messages, more than fit into the damaged place: " + report.lines());
      long held = RemainingCopies.count(sample, contents.missing(), damaged, file);
      Finding.LOST.unless(
          held == 0, trial + "other files hold " + held + " of " + lost + " lost messages");
    }
    String kept =
        contents.consumedAgain() > 0 ? "redelivers" : report.lossless() ? "whole" : "doubt";
    run.count("repairs after " + Fault.label(this), lost > 0 ? "only-copy" : kept);
    return Heal.NONE;
  }

  /** Returns how often a {@link Damage#kind} of file is hit. */
  private static int weight(String kind) {
    return switch (kind) {
      case "N.sst" -> 5;
      case "segment-N" -> 4;
      case "N.log" -> 3;
      case "MANIFEST-N" -> 2;
      case "CURRENT", "levee.tail", "levee.closed" -> 1;
      default -> 0;
    };
  }

  private List<Damage> choose(Path store, SplittableRandom random) throws IOException {
    List<Path> files = Directories.files(store);
    files.removeIf(file -> store.resolve(file).toFile().length() == 0);
    Path file = Damage.pick(files, Damage::kind, Repair::weight, random);
    byte[] bytes = Files.readAllBytes(store.resolve(file));
    return at(file, bytes.length, aim(bytes, random), random.nextInt(1, 256));
  }

  /** Returns this damage at an offset of a file. Only a flip reads {@code bits}. */
  List<Damage> at(Path file, int fileBytes, int offset, int bits) {
    int block = offset - offset % BLOCK_BYTES;
    return switch (this) {
      case FLIP ->
          BitSet.valueOf(new long[] {bits}).stream()
              .mapToObj(bit -> new Damage(Damage.Operation.FLIP, file, offset, 1, bit))
              .toList();
      case ZERO ->
          List.of(
              new Damage(
                  Damage.Operation.ZERO, file, block, Math.min(BLOCK_BYTES, fileBytes - block), 0));
      case DELETE -> List.of(Damage.deletion(file));
    };
  }

  private static int aim(byte[] bytes, SplittableRandom random) {
    int used = Math.max(1, Damage.usedBytes(bytes));
    return switch (random.nextInt(6)) {
      case 0 -> random.nextInt(Math.min(used, BLOCK_BYTES)); // checkpoint, names and counters
      case 1 -> used - 1 - random.nextInt(1 + used / 100); // an index block, the newest commits
      default -> Damage.aim(bytes, random);
    };
  }

  /** How many bytes the damage can make unreadable. In a table, those are whole blocks. */
  private int reach(Path file) {
    boolean table = file.toString().endsWith(".sst");
    return switch (this) {
      case FLIP -> table ? BLOCK_BYTES : 1;
      case ZERO -> table ? 2 * BLOCK_BYTES : BLOCK_BYTES;
      case DELETE -> Integer.MAX_VALUE;
    };
  }

  /** Makes {@code copy} a store of hard links, in which only {@code changeable} is a real copy. */
  static void link(Path store, Path copy, Path changeable) throws IOException {
    Directories.delete(copy);
    Files.createDirectories(copy);
    for (Path file : Directories.children(store)) {
      if (file.getFileName().equals(changeable)) {
        Files.copy(file, copy.resolve(changeable));
      } else if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
        Files.createLink(copy.resolve(file.getFileName()), file);
      }
    }
  }

  /** Searches the raw files of a store for messages, without the code that a repair uses. */
  static final class RemainingCopies {

    private static final int FILTER_MASK = (1 << 24) - 1;

    /** The length and the family tag of a message's key. */
    private static final byte[] KEY_START = {14, 0x20};

    /** From there to the header, for a short or long record with an inline or a chunked body. */
    private static final int[] KEY_DISTANCES = {52, 53, 64, 65};

    private RemainingCopies() {}

    /**
     * How many of {@code messages} have both their header and the end of their body in files other
     * than {@code damaged}.
     */
    static long count(RepairSample sample, BitSet messages, Path store, Path damaged)
        throws IOException {
      Set<Long> wanted = new HashSet<>();
      messages.stream()
          .forEach(number -> {
            wanted.add(sample.headerMark(number));
            wanted.add(sample.bodyMark(number));
          });
      BitSet filter = new BitSet();
      wanted.forEach(mark -> filter.set(mark.intValue() & FILTER_MASK));
      Set<Long> found = new HashSet<>();
      Set<Long> withKey = new HashSet<>();
      for (Path name : Directories.list(store)) {
        if (name.equals(damaged) || !Files.isRegularFile(store.resolve(name))) {
          continue;
        }
        byte[] bytes = Files.readAllBytes(store.resolve(name));
        boolean reusable = name.toString().matches("segment-.*|levee\\.spare.*");
        long mark = 0;
        for (int at = 0; at < bytes.length; at++) {
          mark = mark << Byte.SIZE | (bytes[at] & 0xFF);
          if (filter.get((int) mark & FILTER_MASK) && wanted.contains(mark)) {
            found.add(mark);
            if (!reusable || followsItsKey(bytes, at + 1 - Long.BYTES)) {
              withKey.add(mark);
            }
          }
        }
      }
      return messages.stream()
          .filter(n -> withKey.contains(sample.headerMark(n)) && found.contains(sample.bodyMark(n)))
          .count();
    }

    /** In a reused file, newer records may have overwritten the key before a header. */
    private static boolean followsItsKey(byte[] bytes, int header) {
      return Arrays.stream(KEY_DISTANCES)
          .map(distance -> header - distance)
          .anyMatch(key -> key >= 0 && Arrays.equals(bytes, key, key + 2, KEY_START, 0, 2));
    }
  }
}
