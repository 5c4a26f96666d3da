package io.levee.faults.cluster.swarm;

import io.levee.faults.system.Damage;
import io.levee.faults.system.Directories;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A file of the Raft log, parsed without the product's code. After a header, each entry is a varint
 * length, that many bytes and a CRC-32C of both.
 *
 * @param bounds the start of each intact entry, followed by the end of the last one
 */
record RaftSegment(Path file, List<Integer> bounds) {

  static final Pattern NAME = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-\\d+)?");

  private static final int HEADER_BYTES = 8;
  private static final int MAX_VARINT_BYTES = 5;

  /** A power cut can leave holes in this many entries, because one fsync covers them. */
  private static final int ONE_WRITE = 4;

  /** Returns the segments below {@code raft} that have an entry, oldest first. */
  static List<RaftSegment> list(Path raft) throws IOException {
    Map<Long, RaftSegment> byFirstIndex = new TreeMap<>();
    for (Path file : Directories.list(raft)) {
      Matcher name = NAME.matcher(file.getFileName().toString());
      if (name.matches()) {
        byFirstIndex.put(Long.parseLong(name.group(1)), read(raft.resolve(file)));
      }
    }
    return byFirstIndex.values().stream().filter(segment -> segment.entries() > 0).toList();
  }

  static RaftSegment read(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    List<Integer> bounds = new ArrayList<>();
    for (int bound = HEADER_BYTES; bound > 0; bound = endOfEntry(bytes, bound)) {
      bounds.add(bound);
    }
    return new RaftSegment(file, bounds);
  }

  /** Returns -1 if no intact entry begins at {@code start}. */
  private static int endOfEntry(byte[] bytes, int start) {
    long length = 0;
    int position = start;
    do {
      if (position >= bytes.length || position - start == MAX_VARINT_BYTES) {
        return -1;
      }
      length |= (bytes[position] & 0x7FL) << (7 * (position - start));
    } while (bytes[position++] < 0);
    if (length == 0 || position + length + Integer.BYTES > bytes.length) {
      return -1;
    }
    int checksumAt = position + (int) length;
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, start, checksumAt - start);
    boolean intact = ByteBuffer.wrap(bytes).getInt(checksumAt) == (int) checksum.getValue();
    return intact ? checksumAt + Integer.BYTES : -1;
  }

  int entries() {
    return bounds.size() - 1;
  }

  int end() {
    return bounds.get(entries());
  }

  /** Draws damage that hits {@code entry}. Its file name is relative to the segment's directory. */
  Damage damage(int entry, SplittableRandom random) throws IOException {
    Path name = file.getFileName();
    int size = (int) Files.size(file);
    int start = bounds.get(entry);
    int offset = random.nextInt(4) == 0 ? start : random.nextInt(start, bounds.get(entry + 1));
    int block = random.nextBoolean() ? 512 : 4096;
    int blockStart = offset - offset % block;
    return switch (random.nextInt(8)) {
      case 0 -> Damage.deletion(name);
      case 1 -> Damage.truncation(name, offset, size);
      case 2 -> new Damage(Damage.Operation.ZERO, name, start, bounds.get(entry + 1) - start, 0);
      case 3, 4 ->
          new Damage(
              Damage.Operation.ZERO, name, blockStart, Math.min(block, size - blockStart), 0);
      default -> new Damage(Damage.Operation.FLIP, name, offset, 1, random.nextInt(8));
    };
  }

  /** Whether the segment would look as if its last entries had never been written. */
  boolean losesTailWithoutTrace(Damage damage) {
    boolean erases =
        damage.operation() == Damage.Operation.ZERO
            || damage.operation() == Damage.Operation.TRUNCATE;
    return erases
        && (damage.offset() == 0 || bounds.contains(damage.offset()))
        && damage.offset() + damage.length() >= end();
  }

  /** Whether the segment may look as if a power cut had interrupted a write. */
  boolean mayLookTorn(Damage damage) {
    return switch (damage.operation()) {
      case FLIP -> damage.offset() >= bounds.get(entries() - 1);
      case ZERO ->
          damage.offset() + damage.length() > bounds.get(Math.max(0, entries() - ONE_WRITE));
      default -> true;
    };
  }

  /** Writes the beginning of one more entry, as an append that was never synced can leave it. */
  int tear(SplittableRandom random) throws IOException {
    int start = bounds.get(entries() - 1);
    byte[] part = new byte[random.nextInt(1, end() - start - Integer.BYTES)];
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.seek(start);
      out.readFully(part);
      out.seek(end());
      out.write(part);
    }
    return part.length;
  }
}
