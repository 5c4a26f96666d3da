package io.levee.leveldb.transaction;

import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Content;
import io.levee.store.ContentWriter;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.List;
import java.util.Objects;

/** Streams a body into the store, with one chunk in memory at a time. */
public final class StreamingContentWriter implements ContentWriter {

  /** The most that one commit takes, because others wait for it. */
  private static final int MAX_PIECE_BYTES = 1 << 20;

  private final StoreGateway gateway;
  private final long contentId;
  private final long maxBytes;
  private final int pieceBytes;
  private byte[] chunk;
  private int filled;
  private int chunkCount;
  private long size;
  private boolean ended;
  private boolean sending; // stays set after a failed write, which loses part of the body

  public StreamingContentWriter(
      StoreGateway gateway, long contentId, int chunkBytes, long maxBytes, long maxCommitBytes) {
    this.gateway = gateway;
    this.contentId = contentId;
    this.maxBytes = maxBytes;
    this.pieceBytes = Math.max(chunkBytes, (int) Math.min(MAX_PIECE_BYTES, maxCommitBytes / 2));
    this.chunk = new byte[chunkBytes];
    execute(new Intent.OpenContent(contentId, chunkBytes));
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    append(Bytes.wrap(bytes), offset, length, false);
  }

  @Override
  public void write(Bytes bytes) {
    append(bytes, 0, bytes.size(), true);
  }

  /** Whole chunks of an {@code immutable} source reach the log without a copy, several at once. */
  private void append(Bytes source, int offset, int length, boolean immutable) {
    requireOpen();
    if (size + length > maxBytes) {
      throw new StoreException(
          Code.MESSAGE_TOO_LARGE,
          "The streamed body has reached %d bytes; the limit is %d."
              .formatted(size + length, maxBytes));
    }
    int done = 0;
    while (done < length) {
      if (filled == chunk.length) {
        sendFilled(false);
        chunk = new byte[chunk.length]; // the store may keep the last one
      }
      int part = Math.min(length - done, chunk.length - filled);
      if (immutable && part == chunk.length) {
        part = Math.min(length - done, pieceBytes) / chunk.length * chunk.length;
        send(source, offset + done, part, false);
      } else {
        source.copyTo(offset + done, chunk, filled, part);
        filled += part;
      }
      done += part;
    }
    size += length;
  }

  /**
   * Commits without a sync. The sync of the message that claims the body covers all earlier writes.
   */
  private void execute(Intent intent) {
    gateway.execute(List.of(intent), CommitDurability.BUFFERED);
  }

  private void sendFilled(boolean last) {
    send(Bytes.wrap(chunk), 0, filled, last);
    filled = 0;
  }

  private void send(Bytes source, int from, int length, boolean last) {
    sending = true;
    execute(new Intent.WriteChunk(contentId, chunkCount, source, from, length, last));
    sending = false;
    chunkCount += Math.ceilDiv(length, chunk.length);
  }

  @Override
  public Content finish() {
    requireOpen();
    sendFilled(true);
    ended = true;
    return new Content(contentId, size, chunk.length);
  }

  @Override
  public void close() {
    if (!ended) {
      ended = true;
      execute(new Intent.AbandonContent(contentId, chunkCount));
    }
  }

  private void requireOpen() {
    gateway.requireOpen();
    if (ended || sending) {
      throw new StoreException(
          Code.CONTENT_NOT_READY,
          "Streamed body "
              + contentId
              + " is already finished, was abandoned, or failed. Start a new one.");
    }
  }
}
