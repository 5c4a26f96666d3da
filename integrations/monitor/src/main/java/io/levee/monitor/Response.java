package io.levee.monitor;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.store.PlainText;
import java.nio.ByteBuffer;

/** An HTTP response. Its body is shared between connections, and never copied. */
final class Response {

  private final String status;
  private final String contentType;
  private final byte[] body;

  Response(String status, String contentType, byte[] body) {
    this.status = status;
    this.contentType = contentType;
    this.body = body;
  }

  /** One line of plain text. {@code status} is a code with its phrase, such as {@code 200 OK}. */
  static Response text(String status, String line) {
    byte[] body = (PlainText.of(line) + "\n").getBytes(UTF_8);
    return new Response(status, "text/plain; charset=utf-8", body);
  }

  ByteBuffer head() {
    String head =
        String.join(
            "\r\n",
            "HTTP/1.1 " + status,
            "Content-Type: " + contentType,
            "Content-Length: " + body.length,
            "Allow: GET, HEAD, OPTIONS",
            "Cache-Control: no-store",
            "X-Content-Type-Options: nosniff",
            "Connection: close\r\n\r\n");
    return ByteBuffer.wrap(head.getBytes(US_ASCII));
  }

  ByteBuffer body() {
    return ByteBuffer.wrap(body);
  }
}
