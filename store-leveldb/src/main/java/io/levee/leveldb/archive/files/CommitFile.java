package io.levee.leveldb.archive.files;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.levee.engine.Batch;
import io.levee.engine.EngineException;
import io.levee.leveldb.key.TimelineRecord.Commit;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * The format of a file of consecutive commits. Both directions stream, so a commit may be larger
 * than the heap. Numbers are big-endian.
 *
 * <pre>
 *   file      = "levee-commits 1\n", commit*, 'E', CRC-32C u32 of all before it
 *   commit    = 'C', number u64, time u64, previous link u32, link u32, operation*
 *   operation = 'P', length u32, key, length u32, value | 'D', length u32, key
 * </pre>
 */
public final class CommitFile {

  /** Receives commits and their operations. */
  public interface Visitor extends Batch.Visitor {

    /** Precedes the commit's operations. Returns false to stop before them. */
    boolean begin(Commit commit);
  }

  private static final byte[] MAGIC = "levee-commits ".getBytes(US_ASCII);
  private static final byte[] VERSION = "1\n".getBytes(US_ASCII);
  private static final int BUFFER_BYTES = 128 << 10;

  private CommitFile() {}

  /** Writes one file. The operations throw {@link UncheckedIOException}. */
  public static final class Writer implements Batch.Visitor {
    private final CRC32C checksum = new CRC32C();
    private final DataOutputStream out;

    public Writer(OutputStream file) throws IOException {
      out =
          new DataOutputStream(
              new BufferedOutputStream(new CheckedOutputStream(file, checksum), BUFFER_BYTES));
      out.write(MAGIC);
      out.write(VERSION);
    }

    public void begin(Commit commit) throws IOException {
      out.write('C');
      out.writeLong(commit.number());
      out.writeLong(commit.timeMillis());
      out.writeInt(commit.previousLink());
      out.writeInt(commit.link());
    }

    @Override
    public void put(byte[] key, byte[] value) {
      operation('P', key, value);
    }

    @Override
    public void delete(byte[] key) {
      operation('D', key, null);
    }

    private void operation(char kind, byte[] key, byte[] value) {
      try {
        out.write(kind);
        out.writeInt(key.length);
        out.write(key);
        if (value != null) {
          out.writeInt(value.length);
          out.write(value);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** The bytes so far. */
    public int size() {
      return out.size();
    }

    /** Completes the file, and leaves it open. */
    public void finish() throws IOException {
      out.write('E');
      out.flush();
      out.writeInt((int) checksum.getValue());
      out.flush();
    }
  }

  /** Checks the file's checksum. */
  public static void verify(ArchiveFile file) throws IOException {
    verify(file, bytes -> {});
  }

  /** As {@link #verify(ArchiveFile)}, and reports the size of each read. */
  public static void verify(ArchiveFile file, LongConsumer bytesRead) throws IOException {
    try (InputStream in = Files.newInputStream(file.path())) {
      CRC32C checksum = new CRC32C();
      byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, file.bytes())];
      for (long left = file.bytes() - Integer.BYTES; left > 0; ) {
        int read = in.read(buffer, 0, (int) Math.min(buffer.length, left));
        if (read < 0) {
          throw new EOFException();
        }
        checksum.update(buffer, 0, read);
        left -= read;
        bytesRead.accept(read);
      }
      if (file.bytes() <= MAGIC.length
          || new DataInputStream(in).readInt() != (int) checksum.getValue()) {
        throw damaged(file, "does not match its checksum");
      }
    } catch (IOException e) {
      throw DamagedFileException.unreadable(file.path(), file.path(), e);
    }
  }

  /** Verifies the file and then reports its commits. Returns false if the visitor stopped. */
  static boolean read(ArchiveFile file, Visitor visitor) throws IOException {
    verify(file);
    int bufferBytes = (int) Math.min(BUFFER_BYTES, file.bytes());
    try (DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(Files.newInputStream(file.path()), bufferBytes))) {
      requireFormat(file, in);
      long next = file.first();
      boolean endsAsNamed = false;
      for (int kind = in.read(); kind != 'E'; kind = in.read()) {
        if (kind == 'C') {
          Commit commit = new Commit(in.readLong(), in.readLong(), in.readInt(), in.readInt());
          if (commit.number() != next++ || commit.number() > file.last()) {
            throw misnamed(file);
          }
          // No checksum covers the name, from which a restore takes the times.
          endsAsNamed =
              commit.number() == file.last()
                  && commit.timeMillis() == file.timeMillis()
                  && commit.link() == file.link();
          if (!visitor.begin(commit)) {
            return false;
          }
        } else if (kind == 'P' && next > file.first()) {
          visitor.put(field(file, in), field(file, in));
        } else if (kind == 'D' && next > file.first()) {
          visitor.delete(field(file, in));
        } else {
          throw damaged(file, "is malformed");
        }
      }
      if (!endsAsNamed) {
        throw misnamed(file);
      }
      return true;
    } catch (IOException e) {
      throw DamagedFileException.unreadable(file.path(), file.path(), e);
    }
  }

  private static void requireFormat(ArchiveFile file, InputStream in) throws IOException {
    if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
      throw damaged(file, "is not a commit file");
    }
    if (!Arrays.equals(in.readNBytes(VERSION.length), VERSION)) {
      throw new EngineException(
          EngineException.Code.DIRECTORY,
          file.path() + " was written by a newer release of Levee. Use that release.");
    }
  }

  private static byte[] field(ArchiveFile file, DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > file.bytes()) {
      throw damaged(file, "is malformed");
    }
    byte[] field = new byte[length];
    in.readFully(field);
    return field;
  }

  private static DamagedFileException misnamed(ArchiveFile file) {
    return damaged(file, "holds other commits than its name says");
  }

  static DamagedFileException damaged(ArchiveFile file, String what) {
    return new DamagedFileException(file.path(), file.path(), what, null);
  }
}
