package io.levee.ratis.log;

import io.levee.engine.EngineException;
import io.levee.leveldb.engine.ReplicaKey;
import io.levee.store.Crc32c;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * The value under {@link ReplicaKey}.
 *
 * <pre>
 *   version u8 (1), cluster id (16 bytes), applied term i64, applied index i64,
 *   snapshot term i64, snapshot index i64, CRC-32C u32
 * </pre>
 *
 * @param cluster whose log the entries are from
 * @param applied the last entry whose effect the store contains
 * @param snapshot the last entry that the Raft log need not contain; at most {@code applied}
 */
public record AppliedRecord(UUID cluster, EntryId applied, EntryId snapshot) {

  static final int BYTES = 1 + 6 * Long.BYTES + Integer.BYTES;

  private static final byte VERSION = 1;

  /** The record of a store that is complete up to {@code entry} and has no log yet. */
  public static AppliedRecord at(UUID cluster, EntryId entry) {
    return new AppliedRecord(cluster, entry, entry);
  }

  static AppliedRecord parse(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    if (bytes.length != BYTES
        || in.get() != VERSION
        || in.getInt(BYTES - Integer.BYTES) != checksum(bytes)) {
      throw new EngineException(
          EngineException.Code.CORRUPT,
          "the record of the last applied log entry is damaged or from a newer release");
    }
    return new AppliedRecord(
        new UUID(in.getLong(), in.getLong()),
        new EntryId(in.getLong(), in.getLong()),
        new EntryId(in.getLong(), in.getLong()));
  }

  public byte[] toBytes() {
    ByteBuffer out = ByteBuffer.allocate(BYTES).put(VERSION);
    out.putLong(cluster.getMostSignificantBits()).putLong(cluster.getLeastSignificantBits());
    out.putLong(applied.term()).putLong(applied.index());
    out.putLong(snapshot.term()).putLong(snapshot.index());
    return out.putInt(checksum(out.array())).array();
  }

  private static int checksum(byte[] bytes) {
    return Crc32c.of(bytes, 0, BYTES - Integer.BYTES);
  }
}
