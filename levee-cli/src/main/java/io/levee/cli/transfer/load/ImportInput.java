package io.levee.cli.transfer.load;

import io.levee.cli.console.CountingInput;
import io.levee.cli.console.GzipInput;
import io.levee.cli.transfer.format.ContentDigest;
import io.levee.store.Bytes;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.util.HexFormat;
import java.util.Optional;

/** The decompressed bytes of an import, with their SHA-256 and a progress report. */
public final class ImportInput extends DigestInputStream {

  private final Optional<Path> file;
  private final ProgressListener progress;

  private ImportInput(InputStream in, Optional<Path> file, ProgressListener progress)
      throws IOException {
    long size = file.isPresent() ? Files.size(file.get()) : 0;
    String phase = size > 0 ? "Importing" : "Bytes imported";
    InputStream counted = new CountingInput(in, done -> progress.progress(phase, done, size));
    super(GzipInput.decompressed(counted), ContentDigest.sha256());
    this.file = file;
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
