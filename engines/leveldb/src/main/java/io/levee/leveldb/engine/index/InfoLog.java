package io.levee.leveldb.engine.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Follows LevelDB's diagnostic log, the only place where LevelDB reports a failed sync of its
 * manifest. LevelDB rotates the log only at open, so it is truncated when it grows large; LevelDB
 * keeps its write offset, and the file becomes sparse. Not thread-safe.
 */
final class InfoLog implements AutoCloseable {

  private static final Pattern MANIFEST_ERROR = Pattern.compile(" MANIFEST write: (.*)");
  private static final Pattern DELETION = Pattern.compile(" Delete type=\\d #(\\d{1,18})\n");
  private static final long MAX_BYTES = 16 << 20;
  private static final int READ_BYTES = 64 << 10;

  private final PositionalFile file;
  private final Set<Long> deleted = new HashSet<>();
  private long offset;
  private long emptiedAtBytes;
  private String manifestError;

  /** Keeps the file open, so that renaming or deleting it hides nothing. */
  InfoLog(Path directory) throws IOException {
    this.file = PositionalFile.open(directory.resolve("LOG"), READ, WRITE);
  }

  /** Whether LevelDB has logged anything since the last {@link #manifestError}. */
  boolean hasGrown() throws IOException {
    return file.size() > offset;
  }

  /** Reads the new lines, and returns the first error of the manifest since the open. */
  Optional<String> manifestError() throws IOException {
    for (long size = file.size(); manifestError == null && offset < size; ) {
      ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(READ_BYTES, size - offset));
      if (!file.read(buffer, offset)) {
        break; // another program has truncated it
      }
      String text = new String(buffer.array(), ISO_8859_1);
      Matcher error = MANIFEST_ERROR.matcher(text);
      manifestError = error.find() ? error.group(1) : null;
      DELETION.matcher(text).results().forEach(line -> deleted.add(Long.valueOf(line.group(1))));
      int wholeLines = text.lastIndexOf('\n') + 1;
      if (wholeLines == 0 && text.length() < READ_BYTES) {
        break; // the line is still being written
      }
      offset += wholeLines == 0 ? READ_BYTES : wholeLines;
    }
    if (manifestError == null && offset - emptiedAtBytes > MAX_BYTES && !hasGrown()) {
      file.truncate(0);
      emptiedAtBytes = offset;
    }
    return Optional.ofNullable(manifestError);
  }

  /** The numbers of the files that LevelDB has said it deletes. The caller removes old ones. */
  Set<Long> deletedFiles() {
    return deleted;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
