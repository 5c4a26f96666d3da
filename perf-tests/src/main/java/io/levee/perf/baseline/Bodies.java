package io.levee.perf.baseline;

import io.levee.store.Bytes;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.StoredMessage;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/** Message bodies generated in advance, so that neither sending nor comparing pays for them. */
final class Bodies {

  static final int HEADER_BYTES = 128;
  static final int SMALL_BYTES = 1 << 10;

  // The pool sizes are prime and span 8 MiB: no queue repeats a body within a compression window.
  private static final int SMALL_POOL = 8191;
  private static final int LARGE_POOL = 127;
  private static final List<String> STATES = List.of("created", "paid", "packed", "shipped");

  private final byte[] header = new byte[HEADER_BYTES];
  private final List<Bytes> pool;

  private Bodies(int count, Function<Random, Bytes> generator) {
    Random random = new Random(1);
    random.nextBytes(header);
    pool = Stream.generate(() -> generator.apply(random)).limit(count).toList();
  }

  /** Random bodies of 1 KiB. */
  static Bodies small() {
    return new Bodies(SMALL_POOL, random -> randomBody(random, SMALL_BYTES));
  }

  /** Random bodies of 64 KiB. */
  static Bodies large() {
    return new Bodies(LARGE_POOL, random -> randomBody(random, 64 << 10));
  }

  /** JSON orders of about 1 KiB, with repeated keys and random values. */
  static Bodies json() {
    return new Bodies(SMALL_POOL, Bodies::jsonBody);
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

  private static Bytes jsonBody(Random random) {
    StringBuilder json = new StringBuilder("{\"order\":\"");
    json.append(new UUID(random.nextLong(), random.nextLong())).append("\",\"items\":[");
    while (json.length() < SMALL_BYTES - 50) {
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
