package io.levee.activemq;

import io.levee.activemq.codec.HeaderIds;
import io.levee.store.Bytes;
import java.util.Optional;

/**
 * What can be told of a stored header without its body, by programs that look into a store and find
 * headers of any origin there.
 */
public final class StoredHeader {

  private StoredHeader() {}

  /**
   * The JMS message id in {@code header}; empty when the header is not one that the adapter wrote,
   * or is one of a format that this version does not know.
   */
  public static Optional<String> messageId(Bytes header) {
    return HeaderIds.messageId(header);
  }
}
