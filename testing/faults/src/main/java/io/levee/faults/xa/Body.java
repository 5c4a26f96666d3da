package io.levee.faults.xa;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** The body of an order or a booking: the number of the order, over and over. */
public record Body(long order, int bytes) {

  /** Some orders are large: taking one moves nothing, whatever its size. */
  static Body ofOrder(long order) {
    return new Body(order, order % 7 == 0 ? 5_000 : Long.BYTES);
  }

  public byte[] toBytes() {
    ByteBuffer body = ByteBuffer.allocate(bytes);
    while (body.remaining() >= Long.BYTES) {
      body.putLong(order);
    }
    return body.array();
  }

  /** The body that is read from {@code in}, of which every byte is looked at. */
  public static Body read(InputStream in, int bytes) throws IOException {
    byte[] stored = new byte[bytes];
    new DataInputStream(in).readFully(stored);
    ByteBuffer numbers = ByteBuffer.wrap(stored);
    long order = numbers.getLong();
    while (numbers.hasRemaining()) {
      if (numbers.getLong() != order) {
        throw new IOException("the body of order " + order + " is corrupt");
      }
    }
    return new Body(order, bytes);
  }
}
