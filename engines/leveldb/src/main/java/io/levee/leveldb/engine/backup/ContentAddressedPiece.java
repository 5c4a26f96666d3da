package io.levee.leveldb.engine.backup;

import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.store.Crc32c;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * A run of consecutive entries, and the unit in which a backup is stored.
 *
 * <pre>
 *   piece = (key length u32, key, value length u32, value)*
 *   name  = SHA-256 "-" CRC-32C, in hexadecimal
 * </pre>
 *
 * <p>The hash tells whether a backup has the piece already. The checksum detects damage, at a
 * fraction of the cost.
 */
public final class ContentAddressedPiece {

  public static final Pattern NAME = StoreDirectory.PIECE_NAME;

  private final String name;
  private final byte[] bytes;

  public ContentAddressedPiece(String name, byte[] bytes) {
    this.name = name;
    this.bytes = bytes;
  }

  public static ContentAddressedPiece of(byte[] bytes) {
    return new ContentAddressedPiece(sha256(bytes) + "-" + checksum(bytes), bytes);
  }

  /** Adds an entry to the bytes of a piece. */
  public static void append(ByteArrayOutputStream piece, byte[] key, byte[] value) {
    int length = 2 * Integer.BYTES + key.length;
    piece.writeBytes(
        ByteBuffer.allocate(length).putInt(key.length).put(key).putInt(value.length).array());
    piece.writeBytes(value);
  }

  static String sha256(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every JDK has SHA-256", e);
    }
  }

  private static String checksum(byte[] bytes) {
    return HexFormat.of().toHexDigits(Crc32c.of(bytes));
  }

  public String name() {
    return name;
  }

  public byte[] bytes() {
    return bytes;
  }

  public PieceId id() {
    return new PieceId(name, bytes.length);
  }

  /** Says what is wrong with the piece, as the predicate of a sentence; empty if it is intact. */
  public Optional<String> damage() {
    if (!name.endsWith(checksum(bytes))) {
      return Optional.of("does not match its checksum");
    }
    return hasWholeEntries() ? Optional.empty() : Optional.of("is malformed");
  }

  /** The readers of an intact piece trust its lengths. */
  private boolean hasWholeEntries() {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int fields = 0;
    for (; in.remaining() >= Integer.BYTES; fields++) {
      int length = in.getInt();
      if (length < 0 || length > in.remaining()) {
        return false;
      }
      in.position(in.position() + length);
    }
    return !in.hasRemaining() && fields % 2 == 0;
  }

  /** Reports each key and its value, in key order. */
  public void forEachEntry(BiConsumer<byte[], byte[]> visitor) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    while (in.hasRemaining()) {
      visitor.accept(field(in), field(in));
    }
  }

  private static byte[] field(ByteBuffer in) {
    byte[] field = new byte[in.getInt()];
    in.get(field);
    return field;
  }
}
