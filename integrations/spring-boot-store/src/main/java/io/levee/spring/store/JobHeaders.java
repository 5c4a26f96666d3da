package io.levee.spring.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.store.Bytes;
import io.levee.store.PlainText;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A job's headers as a message's header, which {@code levee browse} shows: {@code job?a=1&b=2}. */
final class JobHeaders {

  private static final int MAX_BYTES = 65_535;
  private static final String PREFIX = "job?";
  private static final Pattern BAD_ESCAPE = Pattern.compile("%(?![0-9A-F]{2})");

  private JobHeaders() {}

  static Bytes encode(Map<String, String> headers) {
    if (headers.isEmpty()) {
      return Bytes.EMPTY;
    }
    String text =
        new TreeMap<>(headers)
            .entrySet().stream()
                .map(header -> escape(header.getKey()) + "=" + escape(header.getValue()))
                .collect(Collectors.joining("&", PREFIX, ""));
    if (text.length() > MAX_BYTES) {
      throw new IllegalArgumentException(
          "A job's headers take %,d bytes, and the limit is %,d. Put large values into the payload."
              .formatted(text.length(), MAX_BYTES));
    }
    return Bytes.utf8(text);
  }

  /** Returns no headers for a message of the store's API, whose header can be any bytes. */
  static Map<String, String> decode(Bytes header) {
    String text = header.toUtf8();
    if (!text.startsWith(PREFIX) || BAD_ESCAPE.matcher(text).find()) {
      return Map.of();
    }
    Map<String, String> headers = new HashMap<>();
    for (String pair : text.substring(PREFIX.length()).split("&", -1)) {
      String[] parts = pair.split("=", 2);
      if (parts.length == 2) {
        headers.put(URLDecoder.decode(parts[0], UTF_8), URLDecoder.decode(parts[1], UTF_8));
      }
    }
    return Map.copyOf(headers);
  }

  private static String escape(String text) {
    if (!UTF_8.newEncoder().canEncode(text)) {
      throw new IllegalArgumentException(
          "A job's header must be valid Unicode, and this has half of a surrogate pair: '%.80s'"
              .formatted(PlainText.of(text)));
    }
    return URLEncoder.encode(text, UTF_8);
  }
}
