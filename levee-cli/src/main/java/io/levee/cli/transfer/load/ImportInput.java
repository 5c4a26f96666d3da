package io.levee.cli.transfer.load;

import io.levee.cli.transfer.format.ContentDigest;
import io.levee.store.Bytes;
import io.levee.store.ProgressListener;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;

/** The bytes of an import, with their SHA-256 and a progress report. */
public final class ImportInput extends FilterInputStream {

  private final Optional<Path> file;
  private final long size;
  private final MessageDigest digest = ContentDigest.sha256();
  private final ProgressListener progress;
  private long done;

  private ImportInput(InputStream in, Optional<Path> file, ProgressListener progress)
      throws IOException {
    super(in);
    this.file = file;
    this.size = file.isPresent() ? Files.size(file.get()) : 0;
    this.progress = progress;
  }

  /** Opens {@code path}; {@code -} is standard input. */
  public static ImportInput open(Path path, ProgressListener progress) throws IOException {
    if (path.toString().equals("-")) {
      return new ImportInput(System.in, Optional.empty(), progress);
    }
    if (!Files.exists(path)) {
      throw new IOException(path + " does not exist.");
    }
    if (Files.isDirectory(path)) {
      throw new IOException(path + " is a directory. The arguments are FILE DIR, in this order.");
    }
    // Unlike a channel, this stream also reads named pipes.
    return new ImportInput(
        new java.io.FileInputStream(path.toFile()),
        Optional.of(path).filter(Files::isRegularFile),
        progress);
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    int count = in.read(target, offset, length);
    if (count > 0) {
      digest.update(target, offset, count);
      done += count;
      progress.progress(size > 0 ? "Importing" : "Bytes imported", done, size);
    }
    return count;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  /** Empty for a stream. */
  Optional<Path> file() {
    return file;
  }

  /** The digest of the whole input, read in a separate pass; empty for a stream. */
  Optional<Bytes> digestAhead() throws IOException {
    if (file.isEmpty()) {
      return Optional.empty();
    }
    try (ImportInput again =
        open(
            file.get(),
            (phase, read, total) ->
                progress.progress("Comparing with earlier imports", read, total))) {
      again.transferTo(OutputStream.nullOutputStream());
      return Optional.of(again.digest());
    }
  }

  /** The digest of what was read. Call it once, at the end. */
  Bytes digest() {
    return Bytes.utf8(HexFormat.of().formatHex(digest.digest()));
  }
}
