package io.levee.cli.transfer.format;

import io.levee.cli.message.BodyType;
import io.levee.cli.message.OpenWireValues;
import io.levee.cli.message.RawBody;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.activemq.util.MarshallingSupport;

/** Converts properties and the content of a JMS message between OpenWire and JSON. */
final class TypedValues {

  static final String TOO_DEEP =
      "A value is nested more than %d levels deep. Flatten it, or write it as text."
          .formatted(OpenWireValues.MAX_DEPTH);

  /** Keeps an exported line below the reader's limit on the number of values. */
  private static final int MAX_TYPED_BYTES = 128 << 10;

  private TypedValues() {}

  /** The readable body, if it encodes to exactly the same uncompressed content again. */
  static Optional<Object> bodyToJson(BodyType type, byte[] stored, boolean compressed) {
    int limit =
        switch (type) {
          case TEXT, BYTES -> RawBody.INLINE_BYTES;
          case MAP, STREAM -> MAX_TYPED_BYTES;
          case OBJECT, BLOB, NONE -> 0;
        };
    if (limit == 0) {
      return Optional.empty();
    }
    try {
      byte[] content = compressed ? type.inflate(stored, limit + 1) : stored;
      if (content.length > limit) {
        return Optional.empty();
      }
      OpenWireValues in = new OpenWireValues(new ByteArrayInputStream(content));
      Object body =
          switch (type) {
            case TEXT -> in.text();
            case MAP -> in.map();
            case STREAM -> in.stream();
            default -> content;
          };
      if (!Arrays.equals(encode(body), content)) {
        return Optional.empty();
      }
      if (body instanceof Map<?, ?> map) {
        return Optional.of(mapToJson(map));
      }
      return Optional.of(body instanceof List<?> list ? listToJson(list) : body);
    } catch (IOException | RuntimeException e) {
      return Optional.empty(); // the broker stores any bytes; the caller exports them undecoded
    }
  }

  /** The content for a readable body. */
  static byte[] bodyFromJson(BodyType type, Value body, boolean compressed) throws IOException {
    byte[] content =
        encode(
            switch (type) {
              case TEXT -> body.text();
              case BYTES -> body.base64();
              case MAP -> mapFromJson(body, 0);
              case STREAM -> listFromJson(body, 0);
              case OBJECT, BLOB, NONE ->
                  throw new IllegalArgumentException(
                      "A message of bodyType "
                          + Text.of(type)
                          + " takes \"rawBody\", not \"body\".");
            });
    return compressed ? type.deflate(content) : content;
  }

  @SuppressWarnings("unchecked") // every map here has names as keys
  static byte[] encode(Object body) throws IOException {
    if (body instanceof byte[] bytes) {
      return bytes;
    }
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(content);
    if (body instanceof String text) {
      MarshallingSupport.writeUTF8(out, text);
    } else if (body instanceof List<?> values) {
      for (Object value : values) {
        MarshallingSupport.marshalPrimitive(out, value);
      }
    } else {
      MarshallingSupport.marshalPrimitiveMap((Map<String, Object>) body, out);
    }
    return content.toByteArray();
  }

  private static Map<String, Object> mapToJson(Map<?, ?> map) {
    Map<String, Object> json = new LinkedHashMap<>();
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      String name = (String) entry.getKey();
      if (!Text.isUnicode(name)) {
        throw new IllegalArgumentException("JSON cannot hold a name that is not valid Unicode");
      }
      json.put(name, toJson(entry.getValue()));
    }
    return json;
  }

  private static List<Object> listToJson(List<?> list) {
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

  private static Map<String, Object> mapFromJson(Value json, int depth) {
    Map<String, Object> map = new LinkedHashMap<>();
    json.map().forEach((name, value) -> map.put(name, fromJson(value, depth + 1)));
    return map;
  }

  private static List<Object> listFromJson(Value json, int depth) {
    return json.list().stream().map(value -> fromJson(value, depth + 1)).toList();
  }

  private static Object fromJson(Value value, int depth) {
    Object json = value.json();
    if (depth > OpenWireValues.MAX_DEPTH) {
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
