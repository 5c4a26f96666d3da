package io.levee.leveldb.change;

import io.levee.leveldb.change.Image.UnfinishedContent;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PendingValue;
import io.levee.leveldb.key.UnfinishedRecord;
import io.levee.store.Bytes;

/** The changes to large bodies, which are stored in chunks. */
public sealed interface ContentChange extends Change {

  /**
   * A large body that was in memory was cut into chunks.
   *
   * @param contentId the id of the body
   * @param body the whole body
   * @param chunkBytes the bytes in each chunk but the last
   */
  record BodyChunked(long contentId, Bytes body, int chunkBytes) implements ContentChange {

    @Override
    public void writeTo(WriteSet out) {
      int ordinal = 0;
      for (int from = 0; from < body.size(); from += chunkBytes) {
        int length = Math.min(chunkBytes, body.size() - from);
        byte[] key = Keys.chunk(contentId, ordinal++);
        out.put(key, PendingValue.chunk(key, body, from, length));
      }
    }

    @Override
    public void applyTo(Image image) {
      image.usedContentId(contentId);
    }
  }

  /**
   * A streamed body was given its id. Until a message claims it, a key marks its chunks as unowned.
   *
   * @param contentId the id of the body
   * @param chunkBytes the bytes in each chunk but the last
   */
  record ContentOpened(long contentId, int chunkBytes) implements ContentChange {

    @Override
    public void writeTo(WriteSet out) {
      byte[] key = Keys.unfinished(contentId);
      out.put(key, new UnfinishedRecord(chunkBytes).toBytes(key));
    }

    @Override
    public void applyTo(Image image) {
      image.usedContentId(contentId);
      image.putUnfinished(contentId, new UnfinishedContent(0, chunkBytes, 0, false));
    }
  }

  /**
   * A piece of a streamed body was written.
   *
   * @param contentId the id of the body
   * @param ordinal the number of the piece, from 0
   * @param bytes contains the piece
   * @param from where the piece begins in them
   * @param length of the piece; may be 0 when it is the last
   * @param last whether the body ends with it
   */
  record ChunkWritten(long contentId, int ordinal, Bytes bytes, int from, int length, boolean last)
      implements ContentChange {

    @Override
    public void writeTo(WriteSet out) {
      if (length > 0) {
        byte[] key = Keys.chunk(contentId, ordinal);
        out.put(key, PendingValue.chunk(key, bytes, from, length));
      }
    }

    @Override
    public void applyTo(Image image) {
      UnfinishedContent before = image.unfinished(contentId).orElseThrow();
      image.putUnfinished(
          contentId,
          new UnfinishedContent(
              before.size() + length,
              before.chunkBytes(),
              before.chunkCount() + (length > 0 ? 1 : 0),
              last));
    }
  }

  /**
   * A streamed body belongs to a message now.
   *
   * @param contentId the id of the body
   */
  record ContentTaken(long contentId) implements ContentChange {

    @Override
    public void writeTo(WriteSet out) {
      out.delete(Keys.unfinished(contentId));
    }

    @Override
    public void applyTo(Image image) {
      image.removeUnfinished(contentId);
    }
  }

  /**
   * A streamed body that no message claimed was deleted.
   *
   * @param contentId the id of the body
   * @param chunkCount how many chunks it has
   */
  record ContentAbandoned(long contentId, int chunkCount) implements ContentChange {

    @Override
    public void writeTo(WriteSet out) {
      for (int ordinal = 0; ordinal < chunkCount; ordinal++) {
        out.delete(Keys.chunk(contentId, ordinal));
      }
      out.delete(Keys.unfinished(contentId));
    }

    @Override
    public void applyTo(Image image) {
      image.removeUnfinished(contentId);
    }
  }
}
