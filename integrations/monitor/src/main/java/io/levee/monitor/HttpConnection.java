package io.levee.monitor;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One request and its response on a non-blocking socket. Each step has a deadline. */
final class HttpConnection {

  static final int MAX_REQUEST_BYTES = 8192;
  static final Duration REQUEST_TIME = Duration.ofSeconds(2);

  private static final Duration RESPONSE_TIME = Duration.ofSeconds(10);
  private static final Duration LINGER_TIME = Duration.ofSeconds(1);

  /** The JDK copies all that it is asked to write into a direct buffer. */
  private static final int WRITE_BYTES = 64 << 10;

  private static final Pattern REQUEST_LINE =
      Pattern.compile("([A-Z]+) (/[^ ?]*)(?:\\?[^ ]*)? HTTP/1\\.[01]\r?\n");

  private enum Step {
    READING,
    WRITING,
    /** Discards input, because a close with unread input would reset the connection. */
    LINGERING
  }

  private final SelectionKey key;
  private final SocketChannel socket;
  private final Function<String, Response> pages;
  private final LongSupplier nanoTime;
  private final ByteBuffer input = ByteBuffer.allocate(MAX_REQUEST_BYTES);
  private ByteBuffer head;
  private ByteBuffer body;
  private Step step;
  private long deadlineNanos;

  HttpConnection(SelectionKey key, Function<String, Response> pages, LongSupplier nanoTime) {
    this.key = key;
    this.socket = (SocketChannel) key.channel();
    this.pages = pages;
    this.nanoTime = nanoTime;
    begin(Step.READING, SelectionKey.OP_READ, REQUEST_TIME);
  }

  private void begin(Step next, int interest, Duration time) {
    step = next;
    key.interestOps(interest);
    deadlineNanos = nanoTime.getAsLong() + time.toNanos();
  }

  boolean isWriting() {
    return step == Step.WRITING;
  }

  /** Continues when the socket is ready. Returns false if the connection is to be closed. */
  boolean proceed() throws IOException {
    return switch (step) {
      case READING -> read();
      case WRITING -> write();
      case LINGERING -> socket.read(input.clear()) >= 0;
    };
  }

  /** Refuses a request that is overdue. Returns false if the connection is to be closed. */
  boolean checkDeadline() throws IOException {
    if (nanoTime.getAsLong() - deadlineNanos < 0) {
      return true;
    }
    // After a pause of the JVM, the request may have been waiting in the socket.
    return step == Step.READING
        && read()
        && (step != Step.READING || refuse("408 Request Timeout", "The request took too long."));
  }

  @SuppressWarnings("JdkObsolete") // hitEnd tells whether more input could still match
  private boolean read() throws IOException {
    if (socket.read(input) < 0) {
      return false;
    }
    String request = new String(input.array(), 0, input.position(), ISO_8859_1);
    Matcher line = REQUEST_LINE.matcher(request);
    if (!line.lookingAt() && (!line.hitEnd() || request.indexOf('\n') >= 0)) {
      return refuse("400 Bad Request", "This port takes plain HTTP/1 requests.");
    }
    if (!request.contains("\n\r\n") && !request.contains("\n\n")) {
      return input.hasRemaining()
          || refuse(
              "431 Request Header Fields Too Large",
              "A request may have " + MAX_REQUEST_BYTES + " bytes.");
    }
    return switch (line.group(1)) {
      case "GET" -> respond(pages.apply(line.group(2)), true);
      case "HEAD" -> respond(pages.apply(line.group(2)), false);
      // HAProxy checks with OPTIONS, and for "/" unless it is given a path.
      case "OPTIONS" ->
          respond(pages.apply(line.group(2).equals("/") ? "/active" : line.group(2)), true);
      default -> refuse("405 Method Not Allowed", "This endpoint is read-only. Use GET.");
    };
  }

  private boolean refuse(String status, String reason) throws IOException {
    return respond(Response.text(status, reason), true);
  }

  private boolean respond(Response response, boolean withBody) throws IOException {
    head = response.head();
    body = withBody ? response.body() : ByteBuffer.allocate(0);
    begin(Step.WRITING, SelectionKey.OP_WRITE, RESPONSE_TIME);
    return write();
  }

  private boolean write() throws IOException {
    body.limit(Math.min(body.capacity(), body.position() + WRITE_BYTES));
    socket.write(new ByteBuffer[] {head, body});
    if (!head.hasRemaining() && body.position() == body.capacity()) {
      socket.shutdownOutput();
      begin(Step.LINGERING, SelectionKey.OP_READ, LINGER_TIME);
    }
    return true;
  }

  void close() throws IOException {
    socket.close();
  }
}
