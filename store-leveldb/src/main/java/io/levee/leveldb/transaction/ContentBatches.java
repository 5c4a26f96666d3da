package io.levee.leveldb.transaction;

import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Content;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Writes and discards many bodies per batch. Nothing is synced: the commit that takes a body syncs
 * it, and the next open reclaims any other.
 */
public final class ContentBatches {

  /** The number of keys after which a batch of deletes is written. */
  private static final int MAX_DELETES = 2_000;

  private final StoreGateway gateway;
  private final LongSupplier contentIds;
  private final int chunkBytes;

  public ContentBatches(StoreGateway gateway, LongSupplier contentIds, int chunkBytes) {
    this.gateway = gateway;
    this.contentIds = contentIds;
    this.chunkBytes = chunkBytes;
  }

  public List<Content> write(List<Bytes> payloads) {
    List<Content> contents = new ArrayList<>();
    List<Intent> intents = new ArrayList<>();
    for (Bytes payload : payloads) {
      Content content = new Content(contentIds.getAsLong(), payload.size(), chunkBytes);
      contents.add(content);
      intents.add(new Intent.WriteContent(content, payload));
    }
    gateway.executeThroughInterrupts(intents, CommitDurability.BUFFERED);
    return contents;
  }

  public void discard(List<Content> contents) {
    Iterator<Content> left = contents.iterator();
    while (left.hasNext()) {
      List<Intent> batch = new ArrayList<>();
      for (long deletes = 0; deletes < MAX_DELETES && left.hasNext(); ) {
        Content content = left.next();
        batch.add(new Intent.DiscardContent(content));
        deletes += 2 + content.size() / content.chunkBytes();
      }
      gateway.execute(batch, CommitDurability.BUFFERED);
    }
  }
}
