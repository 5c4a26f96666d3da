package io.levee.leveldb.engine.session;

import static io.levee.leveldb.engine.session.SessionFrame.readBytes;
import static io.levee.leveldb.engine.session.SessionFrame.writeBytes;

import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.backup.ContentAddressedPiece;
import io.levee.leveldb.engine.backup.PieceId;
import io.levee.leveldb.engine.backup.Snapshot;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The client of a {@linkplain SessionFrame session} with the process that has a store open. No call
 * is ever sent twice. Thread-safe.
 */
public final class RemoteSession implements AutoCloseable {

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

  private interface Exchange<T> {
    T run() throws IOException;
  }

  private interface Answer<T> {
    T read(DataInputStream in) throws IOException;
  }

  /** The calls for pieces that wait at once, so that the store reads while the client writes. */
  private static final int CALLS_AHEAD = 4;

  private final SpoolClient client;
  private final Set<String> known;
  private long reserveBytes;
  private long calls;
  private long answers;
  private EngineException failure;

  private RemoteSession(SpoolClient client, Set<String> known) {
    this.client = client;
    this.known = known;
  }

  /** {@code known} has the names of the pieces that {@link #readPieces} need not transfer. */
  static RemoteSession open(Path directory, Purpose purpose, Duration timeout, Set<String> known) {
    RemoteSession session =
        new RemoteSession(new SpoolClient(directory, purpose, timeout, known), known);
    try {
      session.reserveBytes = session.exchange(() -> session.client.answer(0, false).readLong());
      return session;
    } catch (RuntimeException | Error e) {
      try (session) {
        throw e;
      }
    }
  }

  /** Reports the whole snapshot. Call it once at most. */
  synchronized void readPieces(Snapshot.Receiver receiver) {
    receiver.reserve(reserveBytes);
    receiver.begin(size(SessionFrame.ALL_KEYS));
    exchange(() -> {
      boolean ended = false;
      // Also takes the empty answers after the end, or the store would write them after the close.
      while (!ended || answers < calls) {
        while (!ended && calls - answers < CALLS_AHEAD) {
          client.call(++calls, SessionFrame.of(SessionFrame.NEXT_PIECES, out -> {}));
        }
        ended = receive(client.answer(++answers, false), receiver);
      }
      return null;
    });
  }

  /** Returns whether the snapshot has ended. */
  private boolean receive(DataInputStream in, Snapshot.Receiver receiver) throws IOException {
    while (in.readBoolean()) {
      PieceId id = new PieceId(in.readUTF(), in.readInt());
      require(ContentAddressedPiece.NAME.matcher(id.name()).matches());
      ContentAddressedPiece piece = new ContentAddressedPiece(id.name(), readBytes(in));
      if (piece.bytes().length == 0) {
        require(known.contains(id.name()));
        receiver.unchanged(id);
      } else {
        require(piece.damage().isEmpty());
        receiver.changed(piece);
      }
    }
    return in.readBoolean();
  }

  private static void require(boolean intact) throws IOException {
    if (!intact) {
      throw new IOException("a part of its answer is damaged");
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
          require(page.ascendsFrom(needed.first()));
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

  private <T> T call(byte kind, SessionFrame.Content content, Answer<T> reader) {
    return exchange(() -> {
      client.call(++calls, SessionFrame.of(kind, content));
      return reader.read(client.answer(++answers, kind == SessionFrame.EDIT));
    });
  }

  private synchronized <T> T exchange(Exchange<T> exchange) {
    if (failure == null) {
      try {
        return exchange.run();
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

  @Override
  public void close() {
    try {
      client.close();
    } catch (IOException e) {
      throw client.failure(e);
    }
  }
}
