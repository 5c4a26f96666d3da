package io.levee.perf.work;

import io.levee.perf.peer.Payload;
import io.levee.store.Bytes;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.StoredMessage;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/** Message bodies generated in advance, so that neither sending nor comparing pays for them. */
final class Bodies {

  static final int HEADER_BYTES = 128;

  // A pool of this size, with a prime count, repeats no body within a compression window.
  private static final int POOL_BYTES = 8 << 20;
  private static final int MAX_POOL_COUNT = 8_000;
  private static final List<String> STATES = List.of("created", "paid", "packed", "shipped");

  private final byte[] header = new byte[HEADER_BYTES];
  private final List<Bytes> pool;

  /** Random bytes or, with {@code json}, orders with repeated keys and random values. */
  Bodies(int size, boolean json) {
    Random random = new Random(Payload.SEED);
    random.nextBytes(header);
    int count = Math.min(MAX_POOL_COUNT, POOL_BYTES / size);
    pool =
        Stream.generate(() -> json ? jsonBody(random, size) : randomBody(random, size))
            .limit(BigInteger.valueOf(count).nextProbablePrime().longValue())
            .toList();
  }

  Bytes body(long number) {
    return pool.get((int) (number % pool.size()));
  }

  /** The header starts with the number, which tells a reader what body to expect. */
  Message message(long number) {
    return Message.of(header(number), body(number));
  }

  /** Reads the whole message and compares it with what was sent. */
  void verify(MessageStore store, StoredMessage message) {
    long number = message.header().asBuffer().getLong();
    Bytes body = message.body().orElseGet(() -> readBody(store, message));
    if (!message.header().equals(header(number)) || !body.equals(body(number))) {
      throw new IllegalStateException(
          "The message at " + message.position() + " differs from what was sent");
    }
  }

  private Bytes header(long number) {
    byte[] numbered = header.clone();
    ByteBuffer.wrap(numbered).putLong(number);
    return Bytes.wrap(numbered);
  }

  private static Bytes readBody(MessageStore store, StoredMessage message) {
    try (InputStream stream = store.openBody(message.position()).orElseThrow()) {
      byte[] body = new byte[Math.toIntExact(message.bodySize())];
      new DataInputStream(stream).readFully(body);
      return Bytes.wrap(body);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Bytes randomBody(Random random, int size) {
    byte[] body = new byte[size];
    random.nextBytes(body);
    return Bytes.wrap(body);
  }

  private static Bytes jsonBody(Random random, int size) {
    StringBuilder json = new StringBuilder("{\"order\":\"");
    json.append(new UUID(random.nextLong(), random.nextLong())).append("\",\"items\":[");
    while (json.length() < size - 50) {
      json.append("{\"sku\":\"SKU-").append(random.nextInt(100_000));
      json.append("\",\"quantity\":").append(1 + random.nextInt(9));
      json.append(",\"priceCents\":").append(random.nextInt(20_000));
      json.append(",\"currency\":\"EUR\",\"state\":\"");
      json.append(STATES.get(random.nextInt(STATES.size()))).append("\"},");
    }
    json.setLength(json.length() - 1);
    return Bytes.utf8(json.append("]}").toString());
  }
}
