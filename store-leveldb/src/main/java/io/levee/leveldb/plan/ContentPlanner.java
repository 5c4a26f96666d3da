package io.levee.leveldb.plan;

import io.levee.leveldb.change.ContentChange.BodyChunked;
import io.levee.leveldb.change.ContentChange.ChunkWritten;
import io.levee.leveldb.change.ContentChange.ContentAbandoned;
import io.levee.leveldb.change.ContentChange.ContentOpened;
import io.levee.leveldb.change.ContentChange.ContentTaken;
import io.levee.leveldb.change.Image.UnfinishedContent;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.store.Bytes;
import io.levee.store.Content;
import io.levee.store.Message;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Plans bodies that are too large to store with their header. They are split into chunks, or were
 * streamed earlier.
 */
final class ContentPlanner {

  /** Where a body is stored: inline or in chunks. */
  record Placed(Bytes inline, long contentId, int chunkBytes) {}

  private ContentPlanner() {}

  /** Decides where the body of a message is stored. */
  static Placed place(Message.Body body, Draft draft) {
    if (body instanceof Content content) {
      return take(content, draft);
    }
    Bytes bytes = ((Message.Inline) body).bytes();
    if (bytes.size() <= draft.limits().inlineBytes()) {
      return new Placed(bytes, 0, 0);
    }
    return cut(bytes, draft);
  }

  /** Stores a body at its final keys, apart from its message, which will be rewritten. */
  static Placed placeApart(Message.Body body, Draft draft) {
    if (body instanceof Content content) {
      return take(content, draft);
    }
    Bytes bytes = ((Message.Inline) body).bytes();
    return bytes.isEmpty() ? new Placed(Bytes.EMPTY, 0, 0) : cut(bytes, draft);
  }

  private static Placed cut(Bytes bytes, Draft draft) {
    long contentId = draft.nextContentId();
    int chunkBytes = draft.limits().chunkBytes();
    draft.add(new BodyChunked(contentId, bytes, chunkBytes));
    return new Placed(Bytes.EMPTY, contentId, chunkBytes);
  }

  private static Placed take(Content content, Draft draft) {
    Optional<UnfinishedContent> streamed = draft.image().unfinished(content.contentId());
    if (streamed.filter(is(content)).isEmpty() || !draft.takeContent(content.contentId())) {
      throw new StoreException(
          Code.CONTENT_NOT_READY,
          ("Cannot use the streamed body %d: it is unfinished, was already used or"
                  + " discarded, or belongs to another store. Stream the body again.")
              .formatted(content.contentId()));
    }
    draft.add(new ContentTaken(content.contentId()));
    return new Placed(Bytes.EMPTY, content.contentId(), content.chunkBytes());
  }

  /** Matches a finished body that is the one {@code content} refers to. */
  private static Predicate<UnfinishedContent> is(Content content) {
    return streamed ->
        streamed.finished()
            && streamed.size() == content.size()
            && streamed.chunkBytes() == content.chunkBytes();
  }

  static void open(Intent.OpenContent intent, Draft draft) {
    draft.add(new ContentOpened(intent.contentId(), intent.chunkBytes()));
    draft.outcome(Status.APPLIED, null);
  }

  static void write(Intent.WriteChunk intent, Draft draft) {
    UnfinishedContent streamed = require(intent.contentId(), draft);
    if (intent.ordinal() != streamed.chunkCount()) {
      throw new StoreException(
          Code.CONTENT_NOT_READY,
          ("Chunk %d of the streamed body %d is out of order: expected chunk %d. Stream"
                  + " the body again.")
              .formatted(intent.ordinal(), intent.contentId(), streamed.chunkCount()));
    }
    if (streamed.size() + intent.length() > draft.limits().maxBodyBytes()) {
      throw new StoreException(
          Code.MESSAGE_TOO_LARGE,
          "Cannot stream a body of at least %d bytes: the limit is %d bytes."
              .formatted(streamed.size() + intent.length(), draft.limits().maxBodyBytes()));
    }
    addChunks(intent, streamed.chunkBytes(), draft);
  }

  private static void addChunks(Intent.WriteChunk piece, int chunkBytes, Draft draft) {
    int at = piece.from();
    int end = at + piece.length();
    int ordinal = piece.ordinal();
    do {
      int length = Math.min(chunkBytes, end - at);
      boolean last = piece.last() && at + length == end;
      draft.add(new ChunkWritten(piece.contentId(), ordinal++, piece.bytes(), at, length, last));
      at += length;
    } while (at < end);
    draft.outcome(Status.APPLIED, null);
  }

  static void writeWhole(Intent.WriteContent intent, Draft draft) {
    if (intent.bytes().size() > draft.limits().maxBodyBytes()) {
      throw new StoreException(
          Code.MESSAGE_TOO_LARGE,
          "Cannot write a body of %d bytes: the limit is %d bytes."
              .formatted(intent.bytes().size(), draft.limits().maxBodyBytes()));
    }
    Content content = intent.content();
    draft.add(new ContentOpened(content.contentId(), content.chunkBytes()));
    Bytes bytes = intent.bytes();
    addChunks(
        new Intent.WriteChunk(content.contentId(), 0, bytes, 0, bytes.size(), true),
        content.chunkBytes(),
        draft);
  }

  static void abandon(Intent.AbandonContent intent, Draft draft) {
    if (draft.image().unfinished(intent.contentId()).isEmpty()) {
      draft.outcome(Status.ABSENT, null);
      return;
    }
    int written = draft.image().unfinished(intent.contentId()).get().chunkCount();
    int chunkCount = Math.max(written, intent.chunkCount());
    draft.add(new ContentAbandoned(intent.contentId(), chunkCount));
    draft.outcome(Status.APPLIED, null);
  }

  static void discard(Intent.DiscardContent intent, Draft draft) {
    draft.outcome(abandon(intent.content(), draft) ? Status.APPLIED : Status.ABSENT, null);
  }

  /**
   * Discards the streamed body of a message that will not be stored.
   *
   * @return whether there was a body that no message had claimed
   */
  static boolean abandon(Message.Body body, Draft draft) {
    if (!(body instanceof Content content)) {
      return false;
    }
    Optional<UnfinishedContent> streamed =
        draft.image().unfinished(content.contentId()).filter(is(content));
    if (streamed.isEmpty() || !draft.takeContent(content.contentId())) {
      return false;
    }
    draft.add(new ContentAbandoned(content.contentId(), streamed.get().chunkCount()));
    return true;
  }

  private static UnfinishedContent require(long contentId, Draft draft) {
    return draft
        .image()
        .unfinished(contentId)
        .filter(content -> !content.finished())
        .orElseThrow(() ->
            new StoreException(
                Code.CONTENT_NOT_READY,
                "The streamed body "
                    + contentId
                    + " is not open for writing. Stream the body again."));
  }
}
