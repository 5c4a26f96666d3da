package io.levee.store;

import java.util.Objects;
import java.util.Optional;

/**
 * A message to be stored. The store treats its header and body as opaque bytes.
 *
 * @param header the data a reader needs before the body; always read together with the position
 * @param body the payload, either in memory or already streamed into the store
 * @param identity the producer's id for the message, if any
 * @param expiresAtMillis the expiry time in milliseconds since the epoch, or 0 for never
 * @param lane the priority lane, from 0 to the destination's lane count minus one
 */
public record Message(
    Bytes header, Body body, Optional<MessageIdentity> identity, long expiresAtMillis, int lane) {

  /** The payload of a message. */
  public sealed interface Body permits Inline, Content {
    /** Returns the size in bytes. */
    long size();
  }

  /**
   * A payload in memory.
   *
   * @param bytes the payload, may be empty
   */
  public record Inline(Bytes bytes) implements Body {
    public Inline {
      Objects.requireNonNull(bytes, "body must not be null; use Bytes.EMPTY for an empty body");
    }

    @Override
    public long size() {
      return bytes.size();
    }
  }

  public Message {
    Objects.requireNonNull(header, "header must not be null; use Bytes.EMPTY for an empty header");
    Objects.requireNonNull(body, "body must not be null; use Bytes.EMPTY for an empty body");
    Objects.requireNonNull(identity, "identity");
    if (expiresAtMillis < 0) {
      throw new IllegalArgumentException(
          "expiry must be 0 for never, or milliseconds since the epoch, not " + expiresAtMillis);
    }
    if (lane < 0 || lane >= DestinationOptions.MAX_LANES) {
      throw new IllegalArgumentException(
          "lane must be 0 to " + (DestinationOptions.MAX_LANES - 1) + ", not " + lane);
    }
  }

  /** Creates a message in lane 0 with no expiry and no identity. */
  public static Message of(Bytes header, Bytes body) {
    return new Message(header, new Inline(body), Optional.empty(), 0, 0);
  }

  /** Like {@link #of(Bytes, Bytes)}, for a payload that was streamed into the store. */
  public static Message of(Bytes header, Content content) {
    return new Message(header, content, Optional.empty(), 0, 0);
  }

  /** Returns a copy with the given identity. */
  public Message withIdentity(MessageIdentity identity) {
    return new Message(header, body, Optional.of(identity), expiresAtMillis, lane);
  }

  /** Returns a copy with the given expiry time in milliseconds since the epoch, or 0 for never. */
  public Message expiringAt(long expiresAtMillis) {
    return new Message(header, body, identity, expiresAtMillis, lane);
  }

  /** Returns a copy in the given lane. */
  public Message inLane(int lane) {
    return new Message(header, body, identity, expiresAtMillis, lane);
  }
}
