package io.levee.leveldb.engine.backup;

import io.levee.store.Crc32c;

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

  public boolean matches(byte[] bytes) {
    return Crc32c.of(bytes) == checksum;
  }
}
