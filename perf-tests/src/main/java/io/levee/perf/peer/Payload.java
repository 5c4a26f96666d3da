package io.levee.perf.peer;

import io.levee.store.Bytes;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.topic.TopicMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Messages like a broker's: a header of OpenWire's size, and an incompressible body. */
public final class Payload {

  /** Fixed, so that every run stores the same bodies. */
  public static final long SEED = 1;

  /** The size of each header. */
  public static final int HEADER_BYTES = 200;

  private static final int LEAST_VARIETY = 64;

  /** The distance between equal bodies, which exceeds any compression window. */
  private static final int APART_BYTES = 1 << 20;

  private final Bytes header;
  private final byte[][] bodies;

  public Payload(int bodyBytes) {
    Random random = new Random(SEED);
    byte[] marshalled = new byte[HEADER_BYTES];
    random.nextBytes(marshalled);
    header = Bytes.wrap(marshalled);
    bodies = new byte[Math.max(LEAST_VARIETY, APART_BYTES / Math.max(1, bodyBytes))][];
    for (int i = 0; i < bodies.length; i++) {
      bodies[i] = new byte[bodyBytes];
      random.nextBytes(bodies[i]);
    }
  }

  /** The body of a message. */
  public byte[] body(long number) {
    return bodies[(int) (number % bodies.length)];
  }

  /** Header and body as one value. */
  public byte[] marshalled(long number) {
    byte[] body = body(number);
    byte[] whole = Arrays.copyOf(header.toArray(), HEADER_BYTES + body.length);
    System.arraycopy(body, 0, whole, HEADER_BYTES, body.length);
    return whole;
  }

  /** A message without an identity. */
  public Message message(long number) {
    return Message.of(header, Bytes.wrap(body(number)));
  }

  /** The message with the sequence number {@code number} of a producer. */
  public Message message(Bytes producer, long number) {
    return message(number).withIdentity(new MessageIdentity(producer, number));
  }

  /** Returns {@code count} messages for a log topic, numbered from {@code first}. */
  List<TopicMessage> topicMessages(long first, int count) {
    List<TopicMessage> messages = new ArrayList<>(count);
    for (int number = 0; number < count; number++) {
      messages.add(TopicMessage.of(Bytes.wrap(body(first + number))));
    }
    return messages;
  }

  /** A producer id in ActiveMQ's format. */
  public static String producerName(int number) {
    return "ID:levee-perf-40000-1700000000000-1:" + (number + 1) + ":1:1";
  }
}
