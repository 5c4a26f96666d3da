package io.levee.leveldb.engine;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.store.Crc32c;
import io.levee.store.ScrubFinding;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What the scrubber keeps across restarts, in {@code levee.scrub}. The file is replaced atomically
 * and never synced: if it is lost, the next pass starts early and finds everything again.
 *
 * <pre>
 *   file    = version u8 (1), store id u64, last pass end, has pass u8, [pass], findings u32,
 *             finding*, [archive commit u64], CRC-32C u32
 *   pass    = next table u64, last table u64, next segment u64, last segment u64
 *   finding = name, offset u64, problem, live u8, unreadable u64, listed u8, text*, advice, time
 * </pre>
 *
 * <p>Times are milliseconds since 1970 as i64, and texts are those of {@link java.io.DataOutput}.
 *
 * @param lastPassEnd when the last pass was completed
 * @param pass what remains of an unfinished pass
 * @param findings the known damage
 * @param archiveCommit where an unfinished pass over the archive continues, backwards
 */
record ScrubState(
    Optional<Instant> lastPassEnd,
    Optional<Pass> pass,
    List<ScrubFinding> findings,
    OptionalLong archiveCommit) {

  /** The numbers of the files that a pass has yet to verify. Newer files wait for the next. */
  record Pass(long nextTable, long lastTable, long nextSegment, long lastSegment) {
    Pass afterTable(long table) {
      return new Pass(table + 1, lastTable, nextSegment, lastSegment);
    }

    Pass afterSegment(long segment) {
      return new Pass(lastTable + 1, lastTable, segment + 1, lastSegment);
    }
  }

  static final String FILE = "levee.scrub";
  static final ScrubState EMPTY =
      new ScrubState(Optional.empty(), Optional.empty(), List.of(), OptionalLong.empty());

  private static final int VERSION = 1;
  private static final long NEVER = Long.MIN_VALUE;
  private static final long MAX_BYTES = 64 << 20;

  ScrubState withPass(Pass remaining) {
    return new ScrubState(lastPassEnd, Optional.of(remaining), findings, archiveCommit);
  }

  ScrubState withPassEnd(Instant end) {
    return new ScrubState(Optional.of(end), Optional.empty(), findings, archiveCommit);
  }

  ScrubState withArchiveCommit(OptionalLong commit) {
    return new ScrubState(lastPassEnd, pass, findings, commit);
  }

  ScrubState withFindings(List<ScrubFinding> changed) {
    return new ScrubState(lastPassEnd, pass, List.copyOf(changed), archiveCommit);
  }

  /** How long until a pass is due. A last pass in the future means that the clock has jumped. */
  Duration untilDue(Instant now, Duration interval) {
    if (pass.isPresent() || lastPassEnd.isEmpty() || lastPassEnd.get().isAfter(now)) {
      return Duration.ZERO;
    }
    Duration left = interval.minus(Duration.between(lastPassEnd.get(), now));
    return left.isNegative() ? Duration.ZERO : left;
  }

  /**
   * The saved state; {@link #EMPTY} if there is none, or it is of the store before a repair.
   *
   * @throws IOException if the file is damaged
   */
  static ScrubState read(StoreLocation location, long storeId) throws IOException {
    Path file = location.fencedPath().resolve(FILE);
    if (Files.notExists(file)) {
      return EMPTY;
    }
    byte[] bytes = Files.size(file) <= MAX_BYTES ? Files.readAllBytes(file) : new byte[0];
    int length = bytes.length - Integer.BYTES;
    if (length < 0 || ByteBuffer.wrap(bytes).getInt(length) != Crc32c.of(bytes, 0, length)) {
      throw new IOException("checksum mismatch");
    }
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, 0, length));
    if (in.readByte() != VERSION || in.readLong() != storeId) {
      return EMPTY;
    }
    Optional<Instant> lastPassEnd =
        Optional.of(in.readLong()).filter(time -> time != NEVER).map(Instant::ofEpochMilli);
    Optional<Pass> pass =
        in.readBoolean()
            ? Optional.of(new Pass(in.readLong(), in.readLong(), in.readLong(), in.readLong()))
            : Optional.empty();
    List<ScrubFinding> findings = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      findings.add(
          new ScrubFinding(
              location.files().resolve(in.readUTF()),
              in.readLong(),
              in.readUTF(),
              in.readBoolean(),
              in.readLong(),
              readTexts(in),
              in.readUTF(),
              Instant.ofEpochMilli(in.readLong())));
    }
    return new ScrubState(
        lastPassEnd,
        pass,
        List.copyOf(findings),
        in.available() > 0 ? OptionalLong.of(in.readLong()) : OptionalLong.empty());
  }

  private static List<String> readTexts(DataInputStream in) throws IOException {
    List<String> texts = new ArrayList<>();
    for (int left = in.readUnsignedByte(); left > 0; left--) {
      texts.add(in.readUTF());
    }
    return texts;
  }

  void write(StoreLocation location, long storeId) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeByte(VERSION);
    out.writeLong(storeId);
    out.writeLong(lastPassEnd.map(Instant::toEpochMilli).orElse(NEVER));
    out.writeBoolean(pass.isPresent());
    if (pass.isPresent()) {
      out.writeLong(pass.get().nextTable());
      out.writeLong(pass.get().lastTable());
      out.writeLong(pass.get().nextSegment());
      out.writeLong(pass.get().lastSegment());
    }
    out.writeInt(findings.size());
    for (ScrubFinding finding : findings) {
      out.writeUTF(
          (finding.inArchive() ? finding.file() : finding.file().getFileName()).toString());
      out.writeLong(finding.offset());
      out.writeUTF(finding.problem());
      out.writeBoolean(finding.live());
      out.writeLong(finding.unreadableCount());
      out.writeByte(finding.unreadable().size());
      for (String value : finding.unreadable()) {
        out.writeUTF(value);
      }
      out.writeUTF(finding.advice());
      out.writeLong(finding.foundAt().toEpochMilli());
    }
    if (archiveCommit.isPresent()) {
      out.writeLong(archiveCommit.getAsLong());
    }
    out.writeInt(Crc32c.of(bytes.toByteArray()));
    Path unfinished =
        Files.write(location.fencedPath().resolve(FILE + ".new"), bytes.toByteArray());
    Files.move(unfinished, location.fencedPath().resolve(FILE), ATOMIC_MOVE);
  }
}
