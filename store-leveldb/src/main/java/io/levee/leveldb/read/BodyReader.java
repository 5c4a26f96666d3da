package io.levee.leveldb.read;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.commit.EngineErrors;
import io.levee.leveldb.key.ChunkRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Seal;
import io.levee.store.Bytes;
import io.levee.store.Content;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Reads bodies one chunk at a time. A missing chunk is not damage if its message has been removed.
 */
public final class BodyReader {

  private final Engine engine;
  private final MessageReader messages;

  public BodyReader(Engine engine, MessageReader messages) {
    this.engine = engine;
    this.messages = messages;
  }

  /** The piece of a body from {@code offset} to the end of its chunk. */
  public Optional<Bytes> chunk(Position position, long offset) {
    if (offset < 0) {
      throw new IllegalArgumentException("offset must not be negative: " + offset);
    }
    Optional<EntryRecord> entry = messages.entry(position);
    if (entry.isEmpty() || offset >= entry.get().bodySize()) {
      return Optional.empty();
    }
    if (!entry.get().chunked()) {
      return Optional.of(from(entry.get().body(), Math.toIntExact(offset)));
    }
    int chunkBytes = entry.get().chunkBytes();
    int ordinal = Math.toIntExact(offset / chunkBytes);
    Optional<Bytes> chunk = chunk(position, entry.get().contentId(), ordinal);
    if (chunk.isEmpty() && messages.entry(position).isPresent()) {
      throw missingChunk(Keys.entry(position), entry.get().contentId(), ordinal);
    }
    return chunk.map(bytes -> from(bytes, Math.toIntExact(offset % chunkBytes)));
  }

  private Optional<Bytes> chunk(Position position, long contentId, int ordinal) {
    byte[] key = Keys.chunk(contentId, ordinal);
    try {
      return engine.get(key).map(stored -> ChunkRecord.fromBytes(key, stored).bytes());
    } catch (StoreException | EngineException e) {
      throw named(e, Keys.entry(position));
    }
  }

  private RuntimeException missingChunk(byte[] owner, long contentId, int ordinal) {
    return named(
        Seal.corrupt(Keys.chunk(contentId, ordinal), "a chunk of its body is missing"), owner);
  }

  private RuntimeException named(RuntimeException failure, byte[] owner) {
    return messages.errors().of(failure, owner);
  }

  private static Bytes from(Bytes bytes, int offset) {
    if (offset == 0) {
      return bytes;
    }
    byte[] rest = new byte[bytes.size() - offset];
    bytes.copyTo(offset, rest, 0, rest.length);
    return Bytes.wrap(rest);
  }

  /** Reads a payload that belongs to no message. */
  public Bytes read(Content content) {
    byte[] whole = new byte[Math.toIntExact(content.size())];
    for (int ordinal = 0, at = 0; at < whole.length; ordinal++) {
      byte[] key = Keys.chunk(content.contentId(), ordinal);
      byte[] stored = engine.get(key).orElseThrow(() -> discarded(content));
      Bytes chunk = ChunkRecord.fromBytes(key, stored).bytes();
      chunk.copyTo(0, whole, at, chunk.size());
      at += chunk.size();
    }
    return Bytes.wrap(whole);
  }

  private static StoreException discarded(Content content) {
    return new StoreException(
        Code.CONTENT_NOT_READY,
        "Cannot read the streamed body %d: it was discarded. Stream the body again."
            .formatted(content.contentId()));
  }

  /** The whole body as a stream. */
  public Optional<InputStream> open(Position position) {
    return messages
        .entry(position)
        .map(entry ->
            open(
                entry,
                Keys.entry(position),
                "message at " + position,
                () -> messages.entry(position).isPresent()));
  }

  /** Opens the body of {@code entry}, which is stored under the key {@code owner}. */
  InputStream open(EntryRecord entry, byte[] owner, String name, BooleanSupplier exists) {
    return new BodyStream(entry, owner, name, exists);
  }

  /** Holds one chunk; asks for the next when it is read. Not thread-safe. */
  private final class BodyStream extends InputStream {
    private final byte[] owner;
    private final String name;
    private final BooleanSupplier exists;
    private final EntryRecord entry;
    private InputStream current;
    private int nextOrdinal;

    BodyStream(EntryRecord entry, byte[] owner, String name, BooleanSupplier exists) {
      this.owner = owner;
      this.name = name;
      this.exists = exists;
      this.entry = entry;
      this.current = new BytesStream(entry.body());
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      int count = current.read(target, offset, length);
      while (count < 0 && nextOrdinal < entry.chunkCount()) {
        current = nextChunk();
        count = current.read(target, offset, length);
      }
      return count;
    }

    private InputStream nextChunk() throws IOException {
      int ordinal = nextOrdinal;
      try {
        byte[] key = Keys.chunk(entry.contentId(), ordinal);
        InputStream found =
            ChunkRecord.open(key, engine.get(key).orElseThrow(() -> missing(ordinal)));
        nextOrdinal++; // after a failure the same chunk is asked for again
        return found;
      } catch (EngineException e) {
        throw new IOException(named(EngineErrors.of(e), owner));
      } catch (StoreException e) {
        throw new IOException(named(e, owner));
      }
    }

    private IOException missing(int ordinal) {
      return exists.getAsBoolean()
          ? new IOException(missingChunk(owner, entry.contentId(), ordinal))
          : new IOException(
              "The %s was removed before chunk %d of its body could be read."
                  .formatted(name, ordinal));
    }
  }

  /** Reads from bytes without copying them as a whole. */
  private static final class BytesStream extends InputStream {
    private final Bytes bytes;
    private int at;

    BytesStream(Bytes bytes) {
      this.bytes = bytes;
    }

    @Override
    public int read() {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
      int count = Math.min(length, bytes.size() - at);
      if (count <= 0) {
        return -1;
      }
      bytes.copyTo(at, target, offset, count);
      at += count;
      return count;
    }
  }
}
