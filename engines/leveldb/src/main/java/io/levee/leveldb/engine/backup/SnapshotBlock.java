package io.levee.leveldb.engine.backup;

import java.util.zip.CRC32C;

/**
 * A few consecutive entries of a {@link ContentAddressedPiece}, and the unit in which a snapshot is
 * read.
 *
 * @param piece the number of the piece, from 0 in key order
 * @param offsetInPiece where it starts in that piece
 * @param offset where it starts in the whole snapshot
 * @param length its bytes
 * @param checksum their CRC-32C, taken from the verified piece
 */
public record SnapshotBlock(int piece, int offsetInPiece, long offset, int length, int checksum) {

  public static int checksum(byte[] bytes, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, length);
    return (int) crc.getValue();
  }

  public boolean matches(byte[] bytes) {
    return checksum(bytes, 0, bytes.length) == checksum;
  }
}
