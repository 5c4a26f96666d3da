package io.levee.ratis.directory;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.levee.ratis.directory.RaftFiles.Segment;
import io.levee.ratis.log.EntryId;
import io.levee.store.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Verifies a Raft log without changing it. Ratis's own reader truncates the log at the first
 * damage, and does not look for entries after it.
 *
 * <pre>
 *   segment = "RaftLog1", frame*, zeros
 *   frame   = length varint, LogEntryProto, CRC-32C u32 of both
 * </pre>
 */
public final class RaftLogScan {
  /** How the newest segment ends, from the least to the most suspect. */
  public enum Tail {
    WHOLE,
    /** As an interrupted write leaves it: cut short, or with unwritten sectors. */
    TORN,
    /** The last entry has all its bytes but a wrong checksum, or whole entries follow a hole. */
    DAMAGED;

    public Tail orWorse(Tail other) {
      return compareTo(other) >= 0 ? this : other;
    }
  }

  private static final byte[] HEADER = "RaftLog1".getBytes(US_ASCII);
  private static final int SECTOR = 512;

  /** On a node that keeps up, one fsync covers two batches and a few empty commands. */
  private static final int MAX_UNSYNCED = 4;

  private static final byte TERM_TAG = 0x08;
  private static final byte INDEX_TAG = 0x10;

  private final Consumer<LogEntryProto> visitor;
  private final Consumer<LogEntryProto> stranded;
  private final NavigableMap<Long, Long> termStarts = new TreeMap<>();
  private final NavigableMap<Long, MemberList> memberLists = new TreeMap<>();
  private long first = -1;
  private long next = -1;
  private String damageBeforeFirst = "";
  private String damageAfterLast = "";
  private Tail tail = Tail.WHOLE;
  private long destroyedThrough = -1;
  private boolean open;
  private boolean padded;

  private RaftLogScan(Consumer<LogEntryProto> visitor, Consumer<LogEntryProto> stranded) {
    this.visitor = visitor;
    this.stranded = stranded;
  }

  public static RaftLogScan of(List<Segment> segments) throws IOException {
    return of(segments, entry -> {});
  }

  /** {@code visitor} gets the intact entries in order, also those before a gap. */
  public static RaftLogScan of(List<Segment> segments, Consumer<LogEntryProto> visitor)
      throws IOException {
    return of(segments, visitor, entry -> {});
  }

  /** {@code stranded} gets the whole entries that follow damage in their segment, in order. */
  public static RaftLogScan of(
      List<Segment> segments, Consumer<LogEntryProto> visitor, Consumer<LogEntryProto> stranded)
      throws IOException {
    RaftLogScan scan = new RaftLogScan(visitor, stranded);
    for (int i = 0; i < segments.size(); i++) {
      scan.read(segments.get(i), i == segments.size() - 1);
    }
    return scan;
  }

  /** Whether the log has no segment. */
  public boolean isEmpty() {
    return first < 0;
  }

  /** The index from which the log is intact, up to {@link #lastIndex}. */
  public long firstIndex() {
    return first;
  }

  public long lastIndex() {
    return next - 1;
  }

  /** Empty unless the entry is in the intact part. */
  public Optional<EntryId> entry(long index) {
    return index >= first && index < next
        ? Optional.of(new EntryId(termStarts.floorEntry(index).getValue(), index))
        : Optional.empty();
  }

  /** The newest member list in the intact part, up to {@code index}. */
  public MemberList members(long index) {
    return memberLists.floorKey(index) == null
        ? MemberList.NONE
        : memberLists.floorEntry(index).getValue();
  }

  /** Why the segments before {@link #firstIndex} are unusable; empty if there are none. */
  public String damageBeforeFirst() {
    return damageBeforeFirst;
  }

  /** Describes damage after {@link #lastIndex} that whole entries follow; empty if none. */
  public String damageAfterLast() {
    return damageAfterLast;
  }

  public Tail tail() {
    return tail;
  }

  /**
   * The highest index that a damaged tail may have held, if no power cut explains the damage.
   * Otherwise -1.
   */
  public long destroyedThrough() {
    return destroyedThrough;
  }

  /** Whether the newest segment is open, as it is except for a moment between two segments. */
  public boolean isOpen() {
    return open;
  }

  /** Whether zeros follow the last entry. Ratis preallocates them before it appends. */
  public boolean isPadded() {
    return padded;
  }

  private void read(Segment segment, boolean newest) throws IOException {
    String name = segment.file().getFileName().toString();
    if (isEmpty()) {
      restartAt(segment.firstIndex(), "");
    } else if (segment.firstIndex() != next) {
      restartAt(segment.firstIndex(), "the entries before " + name + " are missing");
    }
    open = segment.lastIndex().isEmpty();
    Optional<byte[]> content = RaftFiles.readUnlessUnreadable(segment.file());
    byte[] bytes = content.orElse(new byte[0]);
    int end = readEntries(bytes);
    int used = usedLength(bytes);
    readStranded(bytes, end, used);
    String damage = name + " is damaged at entry " + next;
    if (!open) {
      if (used > end || lastIndex() != segment.lastIndex().getAsLong()) {
        restartAt(segment.lastIndex().getAsLong() + 1, damage);
      }
    } else if (!newest) {
      restartAt(Long.MAX_VALUE, name + " was not closed");
    } else if (content.isEmpty()) {
      damageAfterLast = damage;
    } else if (used > end) {
      int following = findEntry(bytes, end, end, used, next);
      if (following < 0) {
        tail = isTorn(bytes, end, used) ? Tail.TORN : Tail.DAMAGED;
        if (tail == Tail.DAMAGED) {
          destroyedThrough = isOneEntry(bytes, end, used) ? next : Long.MAX_VALUE;
        }
      } else if (hasZeroSector(bytes, end, following)
          && findEntry(bytes, end, end, used, next + MAX_UNSYNCED) < 0) {
        tail = Tail.DAMAGED; // a power cut may have kept a later sector of one write
      } else {
        damageAfterLast = damage;
      }
    } else {
      padded = end > 0 && bytes.length > end;
    }
  }

  private void restartAt(long index, String damage) {
    first = index;
    next = index;
    damageBeforeFirst = damage;
    termStarts.clear();
    memberLists.clear();
  }

  /** Returns the offset after the last intact entry. */
  private int readEntries(byte[] bytes) throws IOException {
    if (bytes.length < HEADER.length
        || !Arrays.equals(bytes, 0, HEADER.length, HEADER, 0, HEADER.length)) {
      return 0;
    }
    int at = HEADER.length;
    for (Frame frame; (frame = Frame.at(bytes, at)) != null && frame.isIntact(bytes); ) {
      LogEntryProto entry = frame.entry(bytes);
      if (entry.getIndex() != next) {
        break;
      }
      if (termStarts.isEmpty() || termStarts.lastEntry().getValue() != entry.getTerm()) {
        termStarts.put(next, entry.getTerm());
      }
      if (entry.hasConfigurationEntry()) {
        memberLists.put(next, new MemberList(entry));
      }
      visitor.accept(entry);
      next++;
      at = frame.end();
    }
    return at;
  }

  private void readStranded(byte[] bytes, int damage, int used) throws IOException {
    long least = next;
    for (int at = damage; (at = findEntry(bytes, damage, at, used, least)) >= 0; ) {
      Frame frame = Frame.at(bytes, at);
      stranded.accept(frame.entry(bytes));
      least = frame.index(bytes) + 1;
      at = frame.end();
    }
  }

  private static boolean isOneEntry(byte[] bytes, int from, int used) {
    Frame frame = Frame.at(bytes, from);
    return isIntactButForItsLength(bytes, from, used) || (frame != null && frame.end() >= used);
  }

  /** The offset of the first whole entry from index {@code least} on; -1 if there is none. */
  private int findEntry(byte[] bytes, int damage, int from, int used, long least) {
    for (int at = from; at < used; at++) {
      Frame frame = Frame.at(bytes, at);
      if (frame != null) {
        long index = frame.index(bytes);
        // The index is checked before the checksum, which keeps the search linear.
        if (index >= least && index - next <= at - damage + 1L && frame.isIntact(bytes)) {
          return at;
        }
      }
    }
    return -1;
  }

  private static boolean isTorn(byte[] bytes, int from, int used) {
    if (from == 0) {
      return used < HEADER.length;
    }
    if (isIntactButForItsLength(bytes, from, used)) {
      return false;
    }
    Frame frame = Frame.at(bytes, from);
    // An entry that is cut short ends in zeros; one zero byte may be part of a checksum.
    if (frame == null || frame.end() - used > (used % SECTOR == 0 ? 0 : 1)) {
      return true;
    }
    return hasZeroSector(bytes, from, used);
  }

  private static boolean hasZeroSector(byte[] bytes, int from, int to) {
    for (int at = from; at < to; at = (at / SECTOR + 1) * SECTOR) {
      int end = Math.min(to, (at / SECTOR + 1) * SECTOR);
      if (usedLength(Arrays.copyOfRange(bytes, at, end)) == 0) {
        return true;
      }
    }
    return false;
  }

  /** A damaged length makes a whole entry look cut short. Its checksum may end in zeros. */
  private static boolean isIntactButForItsLength(byte[] bytes, int from, int used) {
    for (int end = used; end <= Math.min(bytes.length, used + Integer.BYTES); end++) {
      for (int lengthBytes = 1; lengthBytes <= 4; lengthBytes++) {
        int length = end - from - lengthBytes - Integer.BYTES;
        byte[] frame = Arrays.copyOfRange(bytes, from, end);
        if (length > 0 && length >>> (7 * lengthBytes) == 0) {
          for (int i = 0; i < lengthBytes; i++) {
            frame[i] = (byte) ((length >>> (7 * i) & 0x7f) | (i < lengthBytes - 1 ? 0x80 : 0));
          }
          if (new Frame(0, lengthBytes, length).isIntact(frame)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  /** The length without trailing zeros. */
  private static int usedLength(byte[] bytes) {
    int length = bytes.length;
    while (length > 0 && bytes[length - 1] == 0) {
      length--;
    }
    return length;
  }

  private record Frame(int start, int body, int bodyLength) {
    /** Null if no frame that starts here fits into the file. */
    static Frame at(byte[] bytes, int start) {
      ByteBuffer in = ByteBuffer.wrap(bytes).position(start);
      long length = varint(in);
      return length > 0 && length <= in.remaining() - Integer.BYTES
          ? new Frame(start, in.position(), (int) length)
          : null;
    }

    int end() {
      return body + bodyLength + Integer.BYTES;
    }

    /** Returns -1 unless the body starts with a term and an index. */
    long index(byte[] bytes) {
      ByteBuffer in = ByteBuffer.wrap(bytes, body, bodyLength);
      return varint(in) == TERM_TAG && varint(in) > 0 && varint(in) == INDEX_TAG ? varint(in) : -1;
    }

    LogEntryProto entry(byte[] bytes) throws IOException {
      return LogEntryProto.parseFrom(ByteBuffer.wrap(bytes, body, bodyLength));
    }

    boolean isIntact(byte[] bytes) {
      int checksum = Crc32c.of(bytes, start, body + bodyLength - start);
      return ByteBuffer.wrap(bytes).getInt(body + bodyLength) == checksum;
    }

    /** Returns -1 for a number that does not end. */
    private static long varint(ByteBuffer in) {
      long value = 0;
      for (int shift = 0; shift < Long.SIZE - 1 && in.hasRemaining(); shift += 7) {
        byte part = in.get();
        value |= (part & 0x7fL) << shift;
        if (part >= 0) {
          return value;
        }
      }
      return -1;
    }
  }
}
