package io.levee.cli.transfer.format;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.apache.activemq.util.MarshallingSupport;

/**
 * Converts the typed values of properties, map bodies and stream bodies between OpenWire and JSON.
 * ActiveMQ's own decoder is not used: it loses the order of a map and misreads surrogates.
 */
final class TypedValues {

  static final int MAX_DEPTH = 100;

  static final String TOO_DEEP =
      "A value is nested more than %d levels deep. Flatten it, or write it as text."
          .formatted(MAX_DEPTH);

  private TypedValues() {}

  /**
   * Decodes a marshalled map. Invalid bytes throw a runtime exception or an {@link IOException}.
   */
  static Map<String, Object> decodeMap(ByteBuffer in, int depth) throws IOException {
    Map<String, Object> map = new LinkedHashMap<>();
    for (int left = in.getInt(); left > 0; left--) {
      String name = decodeText(in, Short.toUnsignedInt(in.getShort()));
      if (!Text.isUnicode(name)) {
        throw new IOException("JSON cannot hold a name that is not valid Unicode");
      }
      map.put(name, decode(in, depth + 1));
    }
    return map;
  }

  static Object decode(ByteBuffer in, int depth) throws IOException {
    if (depth > MAX_DEPTH) {
      throw new IOException(TOO_DEEP);
    }
    byte type = in.get();
    return switch (type) {
      case MarshallingSupport.NULL -> null;
      case MarshallingSupport.BOOLEAN_TYPE -> in.get() != 0;
      case MarshallingSupport.BYTE_TYPE -> in.get();
      case MarshallingSupport.CHAR_TYPE -> in.getChar();
      case MarshallingSupport.SHORT_TYPE -> in.getShort();
      case MarshallingSupport.INTEGER_TYPE -> in.getInt();
      case MarshallingSupport.LONG_TYPE -> in.getLong();
      case MarshallingSupport.FLOAT_TYPE -> in.getFloat();
      case MarshallingSupport.DOUBLE_TYPE -> in.getDouble();
      case MarshallingSupport.BYTE_ARRAY_TYPE -> take(in, in.getInt());
      case MarshallingSupport.STRING_TYPE -> decodeText(in, Short.toUnsignedInt(in.getShort()));
      case MarshallingSupport.BIG_STRING_TYPE -> decodeText(in, in.getInt());
      case MarshallingSupport.MAP_TYPE -> decodeMap(in, depth);
      case MarshallingSupport.LIST_TYPE -> decodeList(in, depth);
      default -> throw new IOException("Unknown value type " + type);
    };
  }

  private static List<Object> decodeList(ByteBuffer in, int depth) throws IOException {
    List<Object> list = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      list.add(decode(in, depth + 1));
    }
    return list;
  }

  static String decodeText(ByteBuffer in, int length) throws IOException {
    byte[] bytes = take(in, length);
    return MarshallingSupport.convertUTF8WithBuf(bytes, new char[length], 0, length);
  }

  private static byte[] take(ByteBuffer in, int length) throws IOException {
    if (length < 0 || length > in.remaining()) {
      throw new IOException("Invalid length " + length);
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  static Map<String, Object> mapToJson(Map<?, ?> map) {
    Map<String, Object> json = new LinkedHashMap<>();
    map.forEach((name, value) -> json.put((String) name, toJson(value)));
    return json;
  }

  static List<Object> listToJson(List<?> list) {
    return list.stream().map(TypedValues::toJson).toList();
  }

  private static Object toJson(Object value) {
    if (value == null
        || value instanceof String
        || value instanceof Boolean
        || value instanceof Integer) {
      return value;
    } else if (value instanceof Number) {
      return Map.of(value.getClass().getSimpleName().toLowerCase(Locale.ROOT), value);
    } else if (value instanceof Character) {
      return Map.of("char", value.toString());
    } else if (value instanceof Map<?, ?> map) {
      return Map.of("map", mapToJson(map));
    } else if (value instanceof List<?> list) {
      return Map.of("list", listToJson(list));
    }
    return Map.of("bytes", value);
  }

  static Map<String, Object> mapFromJson(Value json, int depth) {
    Map<String, Object> map = new LinkedHashMap<>();
    json.map().forEach((name, value) -> map.put(name, fromJson(value, depth + 1)));
    return map;
  }

  static List<Object> listFromJson(Value json, int depth) {
    return json.list().stream().map(value -> fromJson(value, depth + 1)).toList();
  }

  private static Object fromJson(Value value, int depth) {
    Object json = value.json();
    if (depth > MAX_DEPTH) {
      throw new IllegalArgumentException(TOO_DEEP);
    }
    if (json == null || json instanceof String || json instanceof Boolean) {
      return json;
    }
    if (json instanceof BigDecimal number) {
      return untagged(value, number);
    }
    if (!(json instanceof Map<?, ?> map) || map.size() != 1) {
      throw notTyped(value);
    }
    String tag = (String) map.keySet().iterator().next();
    Value inner = new Value(value.name(), map.get(tag));
    return switch (tag) {
      case "byte" -> (byte) inner.integer(Byte.MIN_VALUE, Byte.MAX_VALUE);
      case "short" -> (short) inner.integer(Short.MIN_VALUE, Short.MAX_VALUE);
      case "int" -> (int) inner.integer(Integer.MIN_VALUE, Integer.MAX_VALUE);
      case "long" -> inner.integer(Long.MIN_VALUE, Long.MAX_VALUE);
      case "float" -> floating(inner, Float::valueOf);
      case "double" -> floating(inner, Double::valueOf);
      case "char" -> character(inner);
      case "bytes" -> inner.base64();
      case "map" -> mapFromJson(inner, depth);
      case "list" -> listFromJson(inner, depth);
      case Text.UTF16 -> value.text();
      default -> throw notTyped(value);
    };
  }

  private static Object untagged(Value value, BigDecimal number) {
    if (number.scale() != 0) {
      return floating(value, Double::valueOf);
    }
    long integer = value.integer(Long.MIN_VALUE, Long.MAX_VALUE);
    if (integer == (int) integer) {
      return (int) integer;
    }
    return integer;
  }

  private static Number floating(Value value, Function<String, Number> parser) {
    try {
      Number number = parser.apply(String.valueOf(value.json()));
      if (value.json() instanceof BigDecimal && Double.isInfinite(number.doubleValue())) {
        throw value.expected("within the range of its type");
      }
      return number;
    } catch (NumberFormatException e) {
      throw value.expected("a number");
    }
  }

  private static char character(Value value) {
    String text = value.text();
    if (text.length() != 1) {
      throw value.expected("one character");
    }
    return text.charAt(0);
  }

  private static IllegalArgumentException notTyped(Value value) {
    return value.expected(
        "a string, a number, a boolean, null, or a typed value such as {\"long\": 1} or {\"map\": {...}}");
  }
}
