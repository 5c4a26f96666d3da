package io.levee.activemq.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads and writes single values of AMQP 1.0 (part 1, section 1.6), so that all others keep their
 * bytes. Neither the command nor every broker has an AMQP library. Malformed bytes throw a {@link
 * RuntimeException}.
 */
final class AmqpValues {

  static final ByteBuffer NULL = fixed(0x40, 0, 0);
  static final int BINARY = 0xb0;
  static final int STRING = 0xb1;
  static final int SYMBOL = 0xb3;
  static final int LIST = 0xd0;
  static final int MAP = 0xd1;

  /** OpenWire writes a header or a name in under 32 KiB, with up to three bytes a character. */
  static final int MAX_CHARS = 10_000;

  private static final Pattern TYPED_ID = Pattern.compile("^AMQP_(UUID|ULONG|BINARY|STRING):");
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private AmqpValues() {}

  /** Cuts {@code bytes} into values. */
  static List<ByteBuffer> split(ByteBuffer bytes) {
    List<ByteBuffer> values = new ArrayList<>();
    for (ByteBuffer in = bytes.duplicate(); in.hasRemaining(); ) {
      int start = in.position();
      for (int left = 1; left > 0; left--) {
        if (in.get(in.position()) == 0) { // a descriptor and its value follow
          in.get();
          left += 2;
        } else {
          take(in);
        }
      }
      values.add(in.slice(start, in.position() - start));
    }
    return values;
  }

  /** Returns a value's data. The code's upper half gives its size, or the width of its size. */
  private static ByteBuffer take(ByteBuffer in) {
    int kind = Byte.toUnsignedInt(in.get()) >> 4;
    int size =
        switch (kind) {
          case 0x4 -> 0;
          case 0x5, 0x6, 0x7, 0x8, 0x9 -> 1 << (kind - 0x5);
          case 0xa, 0xc, 0xe -> Byte.toUnsignedInt(in.get());
          case 0xb, 0xd, 0xf -> in.getInt();
          default -> throw new IllegalArgumentException("Unknown AMQP type");
        };
    ByteBuffer data = in.slice(in.position(), size);
    in.position(in.position() + size);
    return data;
  }

  static int code(ByteBuffer value) {
    return Byte.toUnsignedInt(value.get(0));
  }

  static byte[] data(ByteBuffer value) {
    ByteBuffer data = take(value.duplicate());
    byte[] bytes = new byte[data.remaining()];
    data.get(bytes);
    return bytes;
  }

  /** The elements of a list, or the keys and values of a map. */
  static List<ByteBuffer> elements(ByteBuffer value) {
    ByteBuffer data = take(value.duplicate());
    return split(data.hasRemaining() ? data.position(code(value) < LIST ? 1 : 4) : data);
  }

  /** The value as ActiveMQ copies it into a JMS property. What it cannot copy becomes text. */
  static Object read(ByteBuffer value) {
    return read(value, 0);
  }

  private static Object read(ByteBuffer value, int depth) {
    int code = depth < RawProperties.MAX_DEPTH ? code(value) : 0;
    ByteBuffer in = code == 0 ? value : take(value.duplicate());
    return switch (code) {
      case 0x40 -> null;
      case 0x41, 0x42 -> code == 0x41;
      case 0x56 -> in.get() != 0;
      case 0x43 -> 0;
      case 0x44 -> 0L;
      case 0x50 -> in.get(0) >= 0 ? (Object) in.get() : (Object) (short) (in.get() & 0xff);
      case 0x60 -> in.get(0) >= 0 ? (Object) in.getShort() : (Object) (in.getShort() & 0xffff);
      case 0x70 -> in.get(0) >= 0 ? (Object) in.getInt() : (Object) (in.getInt() & 0xffffffffL);
      case 0x51 -> in.get();
      case 0x52 -> Byte.toUnsignedInt(in.get());
      case 0x53 -> Byte.toUnsignedLong(in.get());
      case 0x54 -> (int) in.get();
      case 0x55 -> (long) in.get();
      case 0x61 -> in.getShort();
      case 0x71 -> in.getInt();
      case 0x72 -> in.getFloat();
      case 0x73 -> (char) in.getInt();
      case 0x80, 0x81, 0x83 -> in.getLong();
      case 0x82 -> in.getDouble();
      case 0x74 -> 0f; // ActiveMQ does not convert decimals
      case 0x84, 0x94 -> 0d;
      case 0x98 -> new UUID(in.getLong(), in.getLong()).toString();
      case 0xa1, 0xa3, STRING, SYMBOL -> new String(data(value), UTF_8);
      case 0x45, 0xc0, LIST -> elements(value).stream().map(it -> read(it, depth + 1)).toList();
      case 0xc1, MAP -> {
        List<Object> flat = elements(value).stream().map(it -> read(it, depth + 1)).toList();
        Map<String, Object> map = new LinkedHashMap<>();
        for (int at = 0; at < flat.size(); at += 2) {
          map.put(name(flat.get(at)), flat.get(at + 1));
        }
        yield map;
      }
      default -> {
        StringBuilder text = new StringBuilder();
        for (int at = 0; at < in.limit(); at++) {
          byte next = in.get(at);
          text.append(
              next > 31 && next < 127 && next != '\\'
                  ? (char) next
                  : "\\x" + HexFormat.of().toHexDigits(next));
        }
        yield text.toString();
      }
    };
  }

  /** The key of a map as the name of a property. */
  static String name(Object key) {
    String text = String.valueOf(key);
    return text.substring(0, Math.min(text.length(), MAX_CHARS));
  }

  /** Whether the value has the same type again after {@link #read} and {@link #of}. */
  static boolean hasJmsType(ByteBuffer value) {
    return switch (code(value)) {
      case 0x40, 0x41, 0x42, 0x51, 0x54, 0x55, 0x56, 0x61, 0x71, 0x72, 0x81, 0x82 -> true;
      case 0xa1, STRING -> RawProperties.canHold((String) read(value));
      default -> false;
    };
  }

  static ByteBuffer of(Object value) {
    return switch (value) {
      case null -> NULL;
      case Boolean flag -> fixed(flag ? 0x41 : 0x42, 0, 0);
      case Byte number -> fixed(0x51, 1, number);
      case Short number -> fixed(0x61, 2, number);
      case Integer number -> fixed(0x71, 4, number);
      case Long number -> fixed(0x81, 8, number);
      case Float number -> fixed(0x72, 4, Float.floatToRawIntBits(number));
      case Double number -> fixed(0x82, 8, Double.doubleToRawLongBits(number));
      case Character character -> fixed(0x73, 4, character);
      case byte[] bytes -> variable(BINARY, bytes);
      case List<?> list -> compound(LIST, list.stream().map(AmqpValues::of).toList());
      case Map<?, ?> map ->
          compound(
              MAP,
              map.entrySet().stream()
                  .flatMap(it -> Stream.of(of(it.getKey()), of(it.getValue())))
                  .toList());
      default -> text(STRING, value.toString());
    };
  }

  /** ActiveMQ's text for a message ID or a correlation ID, which names any type but a string. */
  static String readId(ByteBuffer value) {
    return switch (code(value)) {
      case 0x40 -> null;
      case 0x98 -> "AMQP_UUID:" + read(value);
      case 0x44, 0x53, 0x80 -> "AMQP_ULONG:" + Long.toUnsignedString((Long) read(value));
      case 0xa0, BINARY -> "AMQP_BINARY:" + HEX.formatHex(data(value));
      default -> TYPED_ID.matcher(String.valueOf(read(value))).replaceFirst("AMQP_STRING:$0");
    };
  }

  static ByteBuffer ofId(String id) {
    String rest = id.substring(id.indexOf(':') + 1);
    try {
      return switch (id.substring(0, id.length() - rest.length())) {
        case "AMQP_UUID:" ->
            ByteBuffer.wrap(HEX.parseHex("98" + UUID.fromString(rest).toString().replace("-", "")));
        case "AMQP_ULONG:" -> fixed(0x80, 8, Long.parseUnsignedLong(rest));
        case "AMQP_BINARY:" -> of(HEX.parseHex(rest));
        case "AMQP_STRING:" -> of(rest);
        default -> of(id);
      };
    } catch (IllegalArgumentException notOfThatType) {
      return of(id);
    }
  }

  static ByteBuffer fixed(int code, int size, long bits) {
    return ByteBuffer.allocate(9)
        .putLong(1, bits)
        .put(8 - size, (byte) code)
        .slice(8 - size, size + 1);
  }

  static ByteBuffer text(int code, String text) {
    return variable(code, text.getBytes(UTF_8));
  }

  private static ByteBuffer variable(int code, byte[] data) {
    return join(List.of(fixed(code, 4, data.length), ByteBuffer.wrap(data)));
  }

  static ByteBuffer compound(int code, List<ByteBuffer> elements) {
    ByteBuffer all = join(elements);
    return variable(
        code, ByteBuffer.allocate(4 + all.limit()).putInt(elements.size()).put(all).array());
  }

  static ByteBuffer join(List<ByteBuffer> parts) {
    ByteBuffer all = ByteBuffer.allocate(parts.stream().mapToInt(ByteBuffer::remaining).sum());
    parts.forEach(part -> all.put(part.duplicate()));
    return all.flip();
  }
}
