package io.levee.leveldb.engine.backup;

import static io.levee.leveldb.engine.backup.SessionFrame.readBytes;
import static io.levee.leveldb.engine.backup.SessionFrame.writeBytes;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The client of a {@linkplain SessionFrame session} with the process that has a store open. No call
 * is ever sent twice. Thread-safe.
 */
public final class RemoteSession {

  /** All entries from a page's first key up to {@code end}, which is exclusive. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Page(List<Map.Entry<byte[], byte[]>> entries, byte[] end) {

    /** A scan would never get past a page that ends at its own first key. */
    boolean ascendsFrom(byte[] first) {
      byte[] previous = first;
      for (int i = 0; i < entries.size(); i++) {
        int order = Arrays.compareUnsigned(previous, entries.get(i).getKey());
        if (order > 0 || (order == 0 && i > 0)) {
          return false;
        }
        previous = entries.get(i).getKey();
      }
      return Arrays.compareUnsigned(previous, end) < 0;
    }
  }

  private interface Answer<T> {
    T read(DataInputStream in) throws IOException;
  }

  private final SpoolClient client;
  private long calls;
  private EngineException failure;

  private RemoteSession(SpoolClient client) {
    this.client = client;
  }

  /** Empty if that process runs a release without sessions. */
  @SuppressWarnings("try") // only closed
  static Optional<RemoteSession> open(Path directory, Purpose purpose, Duration timeout) {
    SpoolClient client = new SpoolClient(directory, purpose, timeout, Spool.SESSION);
    boolean opened = false;
    try {
      try {
        byte[] first = client.take(0);
        requireNoFailure(first);
        opened = first.length > 0 && first[0] == SessionFrame.SUCCESS;
      } finally {
        if (!opened) {
          client.close();
        }
      }
    } catch (IOException | IllegalArgumentException e) {
      throw client.failure(e);
    }
    return opened ? Optional.of(new RemoteSession(client)) : Optional.empty();
  }

  private static void requireNoFailure(byte[] answer) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(answer));
    if (in.read() == Spool.FAILURE) {
      Code code = Code.valueOf(in.readUTF());
      String message = in.readUTF();
      throw in.available() > Integer.BYTES
          ? EngineException.unreadableValue(readBytes(in), message, null)
          : new EngineException(code, message);
    }
  }

  /** Reads from the start of {@code needed}, and beyond it up to {@code end} or {@code bytes}. */
  Page page(KeyRange needed, byte[] end, int bytes) {
    return call(
        SessionFrame.PAGE,
        out -> {
          writeBytes(out, needed.first());
          writeBytes(out, needed.end());
          writeBytes(out, end);
          out.writeInt(bytes);
        },
        in -> {
          List<Map.Entry<byte[], byte[]>> entries = new ArrayList<>();
          while (in.readBoolean()) {
            entries.add(Map.entry(readBytes(in), readBytes(in)));
          }
          Page page = new Page(entries, readBytes(in));
          RemoteSnapshot.require(page.ascendsFrom(needed.first()));
          return page;
        });
  }

  long size(KeyRange range) {
    return call(
        SessionFrame.SIZE,
        out -> {
          writeBytes(out, range.first());
          writeBytes(out, range.end());
        },
        DataInputStream::readLong);
  }

  /**
   * Passes an edit to the store's {@link EditEndpoint} and returns its result. The snapshot does
   * not show the change.
   *
   * @throws EngineException {@code READ_ONLY}, {@code MISUSE} or {@code LOCKED} if the edit was not
   *     run and never will be; with any other code its outcome is unknown
   */
  public byte[] edit(byte[] edit) {
    return call(SessionFrame.EDIT, out -> writeBytes(out, edit), SessionFrame::readBytes);
  }

  private synchronized <T> T call(byte kind, SessionFrame.Content content, Answer<T> reader) {
    if (failure == null) {
      try {
        byte[] answer =
            client.call(++calls, SessionFrame.of(kind, content), kind == SessionFrame.EDIT);
        requireNoFailure(answer);
        DataInputStream in = SessionFrame.open(answer);
        in.readByte();
        return reader.read(in);
      } catch (IOException | IllegalArgumentException e) {
        failure = client.failure(e);
      } catch (EngineException e) {
        if (e.key().isPresent()) {
          throw e;
        }
        failure = e; // it has ended the session
      }
    }
    throw new EngineException(failure.code(), failure.detail(), failure);
  }

  void close() {
    try {
      client.close();
    } catch (IOException e) {
      throw client.failure(e);
    }
  }
}
