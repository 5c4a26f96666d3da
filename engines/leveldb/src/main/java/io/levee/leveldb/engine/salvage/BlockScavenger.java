package io.levee.leveldb.engine.salvage;

import static io.levee.leveldb.engine.index.format.Block.KEY_TRAILER_BYTES;

import io.levee.leveldb.engine.index.IndexEntry;
import io.levee.leveldb.engine.index.format.ByteReader;
import io.levee.leveldb.engine.resync.Verdict;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Finds the entries of damaged {@code Block}s whose own checksum, over key and value, matches.
 *
 * <p>An entry may begin at any offset. The prefix that it shares with the entry before it may be
 * damaged, so the prefixes of the nearest intact keys are tried too. No checksum covers a sequence
 * number, so the entries count as the oldest versions of their keys.
 */
final class BlockScavenger {
  private static final int MAX_KEY_BYTES = 64 << 10;

  private final byte[] first;
  private final byte[] end;
  private final Verdict.Judge judge;
  private final NavigableMap<byte[], IndexEntry> found = new TreeMap<>(Arrays::compareUnsigned);

  /** The keys of the blocks are at least {@code first} and less than {@code end}. */
  BlockScavenger(byte[] first, byte[] end, Verdict.Judge judge) {
    this.first = first;
    this.end = end;
    this.judge = judge;
  }

  /** What was found, in key order. */
  Collection<IndexEntry> entries() {
    return found.values();
  }

  /** Searches the uncompressed {@code contents}. */
  void scavenge(byte[] contents) {
    ByteReader in = new ByteReader(contents, 0, contents.length);
    byte[] verified = first;
    byte[] previous = first; // the key of the entry that ends at "expected", verified or not
    int expected = 0;
    boolean afterTombstone = false;
    for (int at = 0; at < contents.length; at++) {
      in.position(at);
      long shared = in.varint();
      long unshared = in.varint();
      long valueLength = in.varint();
      if ((shared | unshared | valueLength) < 0
          || shared > MAX_KEY_BYTES
          || unshared > Math.min(MAX_KEY_BYTES, in.remaining())
          || valueLength > in.remaining() - unshared
          || shared + unshared <= KEY_TRAILER_BYTES) {
        continue;
      }
      int suffix = in.position();
      int value = suffix + (int) unshared;
      int next = value + (int) valueLength;
      int keyLength = (int) (shared + unshared) - KEY_TRAILER_BYTES;
      boolean deleted = at == expected && afterTombstone && shared >= keyLength;
      if (at == expected) {
        previous = join(previous, (int) shared, contents, suffix, value);
        afterTombstone = valueLength == 0 && previous[keyLength] == 0;
        expected = next;
      } else if (unshared == 0 || contents[value - 1] != 0) {
        continue; // the highest byte of a sequence number is 0
      }
      for (byte[] neighbour : List.of(previous, verified, end)) {
        byte[] key =
            Arrays.copyOf(join(neighbour, (int) shared, contents, suffix, value), keyLength);
        if (add(key, contents, value, next, deleted)) {
          verified = key;
          previous = join(neighbour, (int) shared, contents, suffix, value);
          afterTombstone = false;
          expected = next;
          at = next - 1;
          break;
        }
      }
    }
  }

  /** An entry that shares its whole key with a tombstone also verifies that tombstone. */
  private boolean add(byte[] key, byte[] contents, int from, int to, boolean deleted) {
    if (Arrays.compareUnsigned(first, key) > 0 || Arrays.compareUnsigned(key, end) >= 0) {
      return false;
    }
    byte[] stored = Arrays.copyOfRange(contents, from, to);
    if (judge.judge(key, stored) != Verdict.VERIFIED) {
      return false;
    }
    found.putIfAbsent(key, new IndexEntry(key, 0, deleted ? null : stored)); // the newest is first
    return true;
  }

  private static byte[] join(byte[] neighbour, int shared, byte[] contents, int from, int to) {
    byte[] key = Arrays.copyOf(neighbour, shared + to - from);
    System.arraycopy(contents, from, key, shared, to - from);
    return key;
  }
}
