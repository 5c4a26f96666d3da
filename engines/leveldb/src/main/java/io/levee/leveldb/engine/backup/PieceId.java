package io.levee.leveldb.engine.backup;

/**
 * A {@link ContentAddressedPiece} without its entries.
 *
 * @param name its file name
 * @param length its bytes
 */
public record PieceId(String name, int length) {}
