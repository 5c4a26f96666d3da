package io.levee.store;

/**
 * Streams one large payload into the store in chunks, so that it never has to fit in memory. Get
 * one from {@link MessageStore#newContent}. Not thread-safe.
 *
 * <p>The payload is invisible until a message with its {@link Content} is committed. Closing the
 * writer without {@link #finish} discards the payload. Finished content that no message uses is
 * erased by {@link MessageStore#discard}, or when the store is next opened.
 */
public interface ContentWriter extends AutoCloseable {

  /**
   * Appends {@code length} bytes of {@code bytes}, starting at {@code offset}, and blocks while the
   * store writes. After a failed write the writer accepts no more data; stream the whole payload
   * again with a new writer.
   *
   * @throws StoreException {@code MESSAGE_TOO_LARGE} if the payload exceeds the store's limit,
   *     {@code DISK_RESERVE}
   */
  void write(byte[] bytes, int offset, int length);

  /** Like {@link #write(byte[], int, int)}, but the store need not copy the bytes. */
  default void write(Bytes bytes) {
    write(bytes.toArray(), 0, bytes.size());
  }

  /**
   * Writes the remaining data and returns the payload's handle. The payload becomes durable with
   * the commit of the message that uses it.
   */
  Content finish();

  /** Discards the payload unless it was finished. Closing again has no effect. */
  @Override
  void close();
}
