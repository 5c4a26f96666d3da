package io.levee.activemq;

import io.levee.activemq.schema.HeaderIds;
import io.levee.store.Bytes;
import java.util.Optional;

/**
 * Decodes the header of a stored message without its body, for tools that inspect a store. The
 * header may have been written by any program.
 */
public final class StoredHeader {

  private StoredHeader() {}

  /**
   * Returns the JMS message id in {@code header}. Empty if the adapter did not write the header, or
   * if this version does not know its format.
   */
  public static Optional<String> messageId(Bytes header) {
    return HeaderIds.messageId(header);
  }
}
