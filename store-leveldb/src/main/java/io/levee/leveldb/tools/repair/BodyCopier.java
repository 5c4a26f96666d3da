package io.levee.leveldb.tools.repair;

import io.levee.leveldb.key.ChunkRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.store.Bytes;
import java.util.Optional;

/**
 * Copies chunked bodies. Each copy gets a new content id, because a message that came back may
 * share its chunks with the moved one. Chunks that no message asks for stay behind.
 */
final class BodyCopier {

  private final Rebuild rebuild;

  BodyCopier(Rebuild rebuild) {
    this.rebuild = rebuild;
  }

  /** Returns the entry for the new store, or empty if a chunk is lost. */
  Optional<EntryRecord> copy(EntryRecord entry) {
    if (!entry.chunked()) {
      return Optional.of(entry);
    }
    long contentId = rebuild.head().takeContentId();
    int[] copied = {0};
    if (entry.chunkCount() > 0) {
      rebuild
          .source()
          .scanWhile(
              Keys.chunks(entry.contentId(), entry.contentId()),
              ChunkRecord::fromBytes,
              (key, chunk) -> {
                if (Keys.ordinalOfChunk(key) != copied[0]
                    || chunk.bytes().size() != chunkSize(entry, copied[0])) {
                  return false;
                }
                rebuild.target().put(Keys.chunk(contentId, copied[0]++), chunk::toBytes);
                return copied[0] < entry.chunkCount();
              });
    }
    if (copied[0] < entry.chunkCount()) {
      delete(contentId, copied[0]);
      return Optional.empty();
    }
    return Optional.of(
        new EntryRecord(
            entry.header(),
            entry.body(),
            entry.bodySize(),
            entry.storedAtMillis(),
            entry.expiresAtMillis(),
            entry.identity(),
            contentId,
            entry.chunkBytes(),
            entry.originId(),
            entry.previousSequence()));
  }

  private static long chunkSize(EntryRecord entry, int ordinal) {
    return Math.min(entry.chunkBytes(), entry.bodySize() - (long) ordinal * entry.chunkBytes());
  }

  /** Deletes chunks from the new store. */
  void delete(long contentId, int chunkCount) {
    for (int ordinal = 0; ordinal < chunkCount; ordinal++) {
      rebuild.target().delete(Keys.chunk(contentId, ordinal));
    }
  }

  /** The body of a source entry, or its first chunk; empty if that is lost. */
  Bytes start(EntryRecord entry) {
    return entry.chunked()
        ? rebuild
            .source()
            .find(Keys.chunk(entry.contentId(), 0), ChunkRecord::fromBytes)
            .map(ChunkRecord::bytes)
            .orElse(Bytes.EMPTY)
        : entry.body();
  }
}
