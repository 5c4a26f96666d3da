package io.levee.ratis.log;

import io.levee.engine.KeyRange;
import java.nio.ByteBuffer;

/**
 * The content of a Raft log entry.
 *
 * <pre>
 *   command = version u8 (1), kind u8, term i64, body
 *   'P'     = offset u32, total u32, bytes     a part of a batch of total bytes
 *   'B'     =                                  a barrier
 *   'N'     =                                  a probe
 *   'C'     = first length u32, first, end     a key range to compact
 *   'V'     =                                  a request to hash the store
 * </pre>
 */
public sealed interface Command {

  /** The largest part of a batch, well below Ratis's limit for an entry. */
  int MAX_PART_BYTES = 1 << 20;

  /** The term of the leader that created the command. In an entry of another term it is void. */
  long term();

  byte[] toBytes();

  /** The bytes of a batch from {@code offset} on. The last part applies the batch. */
  record Part(long term, int offset, int totalBytes, ByteBuffer bytes) implements Command {

    /** The part of {@code batch} that begins at {@code offset}. */
    public static Part of(long term, ByteBuffer batch, int offset) {
      int length = Math.min(MAX_PART_BYTES, batch.remaining() - offset);
      return new Part(term, offset, batch.remaining(), batch.slice(offset, length));
    }

    /** Whether {@code command} is a part of this term. Unlike {@link #parse}, accepts any bytes. */
    public static boolean matches(ByteBuffer command, long term) {
      ByteBuffer header = header('P', term, 0).flip();
      return command.remaining() >= header.remaining()
          && command.slice().limit(header.remaining()).equals(header);
    }

    public int end() {
      return offset + bytes.remaining();
    }

    @Override
    public byte[] toBytes() {
      return header('P', term, 2 * Integer.BYTES + bytes.remaining())
          .putInt(offset)
          .putInt(totalBytes)
          .put(bytes.duplicate())
          .array();
    }
  }

  /** Begins a leadership. When it is applied, so is everything that was submitted before it. */
  record Barrier(long term) implements Command {
    @Override
    public byte[] toBytes() {
      return header('B', term, 0).array();
    }
  }

  /** Changes nothing. Its commit proves that its sender still led after it was created. */
  record Probe(long term) implements Command {
    @Override
    public byte[] toBytes() {
      return header('N', term, 0).array();
    }
  }

  /** Asks the followers to compact a range, since the store's housekeeping runs on the leader. */
  record Compact(long term, KeyRange range) implements Command {
    @Override
    public byte[] toBytes() {
      byte[] first = range.first();
      byte[] end = range.end();
      return header('C', term, Integer.BYTES + first.length + end.length)
          .putInt(first.length)
          .put(first)
          .put(end)
          .array();
    }
  }

  /** Asks every node to hash its store as of this entry. */
  record Verify(long term) implements Command {
    @Override
    public byte[] toBytes() {
      return header('V', term, 0).array();
    }
  }

  /** Parses the remaining bytes of {@code in}. A part refers to them without a copy. */
  static Command parse(ByteBuffer in) {
    byte version = in.get();
    byte kind = in.get();
    long term = in.getLong();
    return switch (version == 1 ? kind : 0) {
      case 'P' -> new Part(term, in.getInt(), in.getInt(), in.slice());
      case 'B' -> new Barrier(term);
      case 'N' -> new Probe(term);
      case 'C' ->
          new Compact(term, KeyRange.closedOpen(take(in, in.getInt()), take(in, in.remaining())));
      case 'V' -> new Verify(term);
      default ->
          throw new IllegalArgumentException(
              ("The Raft log has an entry of version %d and kind %d, which this release does not"
                      + " know. Upgrade this node to the leader's release.")
                  .formatted(version, kind));
    };
  }

  private static ByteBuffer header(char kind, long term, int bodyBytes) {
    return ByteBuffer.allocate(2 + Long.BYTES + bodyBytes)
        .put((byte) 1)
        .put((byte) kind)
        .putLong(term);
  }

  private static byte[] take(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
