package io.levee.leveldb.engine.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text file that makes a set of pieces a backup. {@code backup-format.md} shows its format.
 *
 * @param storeId the store that was backed up
 * @param commitNumber its last commit in the backup
 * @param createdAt when the backup began
 * @param index the name of the store's index; empty if it is unknown
 * @param broker present if the store is a broker's; the broker's name, which may be empty
 * @param pieces in key order
 * @param rescue present if the backup may lack commits that were confirmed before it began
 */
public record BackupManifest(
    UUID storeId,
    long commitNumber,
    Instant createdAt,
    String index,
    Optional<String> broker,
    List<PieceId> pieces,
    Optional<Rescue> rescue) {

  private static final String MAGIC = "levee-backup ";
  private static final String VERSION = MAGIC + "1\n";

  /**
   * Has the line "rescue". A reader of version 1 refuses it, and so cannot take it for complete.
   */
  private static final String RESCUE_VERSION = MAGIC + "2\n";

  private static final String UNKNOWN = "unknown";
  private static final String CHECKSUM = "sha256 ";
  private static final Pattern HEADER =
      Pattern.compile(
          "store (\\S+)\ncommit (\\d+)\ncreated (\\S+)\nindex (\\w*)\n(?:broker (\\S*)\n)?"
              + "(?:rescue (\\S+)\n)?");
  private static final Pattern PIECE =
      Pattern.compile("piece (" + ContentAddressedPiece.NAME + ") (\\d+)");

  /** The manifest of a complete backup. */
  public BackupManifest(
      UUID storeId,
      long commitNumber,
      Instant createdAt,
      String index,
      Optional<String> broker,
      List<PieceId> pieces) {
    this(storeId, commitNumber, createdAt, index, broker, pieces, Optional.empty());
  }

  /** What every reader of a rescue must be told. */
  public Optional<String> warning() {
    return rescue.map(each -> each.warning(createdAt));
  }

  /** The bytes of all pieces. */
  public long bytes() {
    return pieces.stream().mapToLong(PieceId::length).sum();
  }

  public byte[] encode() {
    StringBuilder text = new StringBuilder(rescue.isPresent() ? RESCUE_VERSION : VERSION);
    text.append("store ").append(storeId).append("\ncommit ").append(commitNumber);
    text.append("\ncreated ").append(createdAt).append("\nindex ").append(index).append('\n');
    broker.ifPresent(
        name -> text.append("broker ").append(URLEncoder.encode(name, UTF_8)).append('\n'));
    rescue
        .map(each -> each.caughtUpAt().map(Instant::toString).orElse(UNKNOWN))
        .ifPresent(time -> text.append("rescue ").append(time).append('\n'));
    for (PieceId piece : pieces) {
      text.append("piece ").append(piece.name()).append(' ').append(piece.length()).append('\n');
    }
    return text.append(checksumLine(text.toString())).toString().getBytes(ISO_8859_1);
  }

  private static String checksumLine(String body) {
    return CHECKSUM + ContentAddressedPiece.sha256(body.getBytes(ISO_8859_1)) + "\n";
  }

  public static BackupManifest decode(byte[] bytes, Path file) {
    String text = new String(bytes, ISO_8859_1);
    String body = text.substring(0, Math.max(0, text.lastIndexOf(CHECKSUM)));
    if (!text.equals(body + checksumLine(body)) || !body.startsWith(MAGIC)) {
      throw damaged(file, null);
    }
    if (!body.startsWith(VERSION) && !body.startsWith(RESCUE_VERSION)) {
      throw new EngineException(
          Code.DIRECTORY, file + " was written by a newer release of Levee. Use that release.");
    }
    try {
      Matcher header = HEADER.matcher(body).region(VERSION.length(), body.length());
      if (!header.lookingAt()) {
        throw damaged(file, null);
      }
      return new BackupManifest(
          UUID.fromString(header.group(1)),
          Long.parseLong(header.group(2)),
          Instant.parse(header.group(3)),
          header.group(4),
          Optional.ofNullable(header.group(5)).map(name -> URLDecoder.decode(name, UTF_8)),
          body.substring(header.end()).lines().map(line -> piece(line, file)).toList(),
          Optional.ofNullable(header.group(6)).map(BackupManifest::rescueOf));
    } catch (IllegalArgumentException | DateTimeParseException e) {
      throw damaged(file, e);
    }
  }

  private static Rescue rescueOf(String time) {
    return new Rescue(time.equals(UNKNOWN) ? Optional.empty() : Optional.of(Instant.parse(time)));
  }

  private static PieceId piece(String line, Path file) {
    Matcher piece = PIECE.matcher(line);
    if (!piece.matches()) {
      throw damaged(file, null);
    }
    return new PieceId(piece.group(1), Integer.parseInt(piece.group(2)));
  }

  private static EngineException damaged(Path file, Exception cause) {
    return new EngineException(
        Code.CORRUPT,
        file
            + " is damaged, so the backup cannot be read or updated in place. "
            + BackupFiles.ADVICE,
        cause);
  }
}
