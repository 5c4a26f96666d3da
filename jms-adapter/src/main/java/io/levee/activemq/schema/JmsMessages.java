package io.levee.activemq.schema;

import io.levee.activemq.access.StoreAccess;
import io.levee.store.Bytes;
import io.levee.store.Content;
import io.levee.store.ContentWriter;
import io.levee.store.Message.Body;
import io.levee.store.Message.Inline;
import io.levee.store.MessageIdentity;
import io.levee.store.StoredMessage;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.util.ByteSequence;

/**
 * The one place that turns the broker's messages into stored ones and back.
 *
 * <p>A stored header is
 *
 * <pre>
 *   byte  format, 1
 *   byte  version of OpenWire
 *   byte  priority
 *   int   where in what follows the content was left out; -1 when it was not
 *   ...   the message as OpenWire marshals it, without its content
 * </pre>
 *
 * and the content is the stored body. A header can so be read and replaced without the body. Only a
 * message without content, and one whose content was changed since, have a whole header.
 *
 * <p>In a large transaction the body may hold the whole marshalled message. The offset is then 0,
 * and the rest of the header is the message id in UTF-8, for tools; unmarshalling never reaches it.
 * An update gives such a message a whole header.
 */
public final class JmsMessages {

  public static final byte FORMAT = 1;
  public static final int PREFIX_BYTES = 7;
  public static final int CONTENT_AT = 3;
  public static final int ALL_IN_BODY = 0;
  private static final int PRIORITY_AT = 2;

  /** From here on a content is streamed into the store, so that no commit has to carry it. */
  private static final int STREAMED_BYTES = 1 << 20;

  private final StoreAccess gate;
  private final OpenWire openWire = new OpenWire();

  public JmsMessages(StoreAccess gate) {
    this.gate = gate;
  }

  /** What names a message whichever object stands for it. */
  public static MessageIdentity identity(MessageId id) {
    return new MessageIdentity(producer(id.getProducerId()), id.getProducerSequenceId());
  }

  /** The broker's name of a stored message. */
  public static MessageId id(StoredMessage stored) {
    MessageIdentity identity = stored.identity().orElseThrow();
    MessageId id = new MessageId(new ProducerId(identity.producer().toUtf8()), identity.sequence());
    id.setEntryLocator(stored.position());
    id.setFutureOrSequenceLong(stored.position().sequence());
    return id;
  }

  public static Bytes producer(ProducerId id) {
    return Bytes.utf8(id.toString());
  }

  /** The priority of a stored message, without reading the rest of it. */
  public static int priority(StoredMessage stored) {
    return stored.header().asBuffer().get(PRIORITY_AT);
  }

  /** The stored form of {@code message}; a large content is in the store when this returns. */
  public io.levee.store.Message toStored(Message message, int lane) throws IOException {
    return toStored(message, lane, STREAMED_BYTES);
  }

  /** As above, with a content from {@code streamedBytes} on taken for large. */
  public io.levee.store.Message toStored(Message message, int lane, int streamedBytes)
      throws IOException {
    Bytes header = header(message);
    return new io.levee.store.Message(
        header,
        body(message.getContent(), streamedBytes),
        Optional.of(identity(message.getMessageId())),
        Math.max(0, message.getExpiration()),
        lane);
  }

  /** The same message with all of its marshalled form in the body, which must be inline. */
  public static io.levee.store.Message withHeaderInBody(
      MessageId name, io.levee.store.Message message) {
    ByteBuffer header = message.header().asBuffer();
    int contentAt = header.getInt(CONTENT_AT);
    int split = contentAt == HeaderOutput.NO_CONTENT ? header.limit() : PREFIX_BYTES + contentAt;
    Bytes content = ((Inline) message.body()).bytes();
    ByteBuffer whole = ByteBuffer.allocate(header.limit() - PREFIX_BYTES + content.size());
    whole.put(header.slice(PREFIX_BYTES, split - PREFIX_BYTES)).put(content.asBuffer());
    whole.put(header.slice(split, header.limit() - split));

    Bytes id = Bytes.utf8(name.copy().toString()); // the original would cache the text
    ByteBuffer rest = ByteBuffer.allocate(PREFIX_BYTES + id.size());
    rest.put(header.slice(0, CONTENT_AT)).putInt(ALL_IN_BODY).put(id.asBuffer());
    return new io.levee.store.Message(
        Bytes.wrap(rest.array()),
        new Inline(Bytes.wrap(whole.array())),
        message.identity(),
        message.expiresAtMillis(),
        message.lane());
  }

  /** The header of {@code message}, which is left in the state in which a transport leaves it. */
  public Bytes header(Message message) throws IOException {
    message.beforeMarshall(null);
    return header(message, message.getContent());
  }

  /**
   * The header with which {@code stored} becomes {@code message}. A stored body is never replaced:
   * a content that is not the same any more is written into the header, and the body passed over.
   */
  public Bytes headerFor(StoredMessage stored, Message message) throws IOException {
    message.beforeMarshall(null);
    ByteSequence content = message.getContent();
    return header(message, isBodyOf(stored, content) ? content : null);
  }

  private boolean isBodyOf(StoredMessage stored, ByteSequence content) throws IOException {
    if (content == null || content.getLength() != stored.bodySize()) {
      return false;
    }
    Optional<InputStream> body = openBody(stored);
    if (body.isEmpty()) {
      return false;
    }
    try (InputStream bytes = body.get()) {
      return Bytes.wrap(bytes.readAllBytes()).equals(bytes(content));
    }
  }

  /** Marshals {@code message} and leaves {@code content} out, or nothing when that is null. */
  private Bytes header(Message message, ByteSequence content) throws IOException {
    HeaderOutput out = new HeaderOutput(content);
    openWire.write(message, new DataOutputStream(out));
    return out.toHeader(message.getPriority());
  }

  /**
   * The broker's form of a stored message, with its place in the store on its id; or empty when the
   * message is removed while its body is read.
   */
  public Optional<Message> toJms(StoredMessage stored) throws IOException {
    Optional<InputStream> body = openBody(stored);
    if (body.isEmpty()) {
      return Optional.empty();
    }
    try (InputStream streamed = body.get()) {
      return Optional.of(toJms(stored, streamed));
    } catch (IOException e) {
      if (gate.call(store -> store.read(stored.position())).isEmpty()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Empty when the message was removed meanwhile. */
  private Optional<InputStream> openBody(StoredMessage stored) throws IOException {
    return stored.body().isPresent()
        ? Optional.of(SplitInput.of(stored.body().get()))
        : gate.call(store -> store.openBody(stored.position()));
  }

  private Body body(ByteSequence content, int streamedBytes) throws IOException {
    if (content == null) {
      return new Inline(Bytes.EMPTY);
    }
    if (content.getLength() < streamedBytes) {
      return new Inline(bytes(content));
    }
    return gate.call(store -> stream(content, store.newContent()));
  }

  private static Bytes bytes(ByteSequence content) {
    return isShareable(content)
        ? Bytes.wrap(content.getData())
        : Bytes.copyOf(content.getData(), content.getOffset(), content.getLength());
  }

  /**
   * The broker never changes a marshalled content, so an array that holds nothing else is shared.
   */
  private static boolean isShareable(ByteSequence content) {
    return content.getLength() == content.getData().length;
  }

  private static Content stream(ByteSequence content, ContentWriter writer) {
    try (writer) {
      if (isShareable(content)) {
        writer.write(bytes(content));
      } else {
        writer.write(content.getData(), content.getOffset(), content.getLength());
      }
      return writer.finish();
    }
  }

  private Message toJms(StoredMessage stored, InputStream body) throws IOException {
    Message message = unmarshal(stored.header(), body);
    MessageId id = message.getMessageId();
    id.setEntryLocator(stored.position());
    id.setFutureOrSequenceLong(stored.position().sequence());
    return message;
  }

  /** Joins a stored header to the content that was stored with it. */
  public Message unmarshal(Bytes header, InputStream content) throws IOException {
    ByteBuffer prefix = header.asBuffer();
    byte format = prefix.get();
    if (format != FORMAT) {
      throw new IOException(
          "Unknown stored message format " + format + "; this version reads format " + FORMAT);
    }
    int version = prefix.get();
    int contentAt = prefix.getInt(CONTENT_AT);
    return (Message)
        openWire.read(version, SplitInput.joined(header, PREFIX_BYTES, contentAt, content));
  }

  /**
   * Joins the header and the body of a stored message to the marshalled form that they came from.
   * OpenWire reads most fields a byte at a time, so this stream takes no lock and copies nothing.
   */
  private static final class SplitInput extends InputStream {

    private final ByteBuffer header;
    private final int bodyAt;
    private InputStream body; // null after its end

    private SplitInput(ByteBuffer header, int bodyAt, InputStream body) {
      this.header = header;
      this.bodyAt = bodyAt;
      this.body = body;
    }

    /**
     * The bytes of {@code header} after its first {@code prefixBytes}, with {@code body} put in
     * before the one at {@code contentAt}.
     */
    static DataInputStream joined(Bytes header, int prefixBytes, int contentAt, InputStream body) {
      int bodyAt = contentAt == HeaderOutput.NO_CONTENT ? header.size() : prefixBytes + contentAt;
      return new DataInputStream(
          new SplitInput(header.asBuffer().position(prefixBytes), bodyAt, body));
    }

    /** A stream of {@code bytes} alone. */
    static InputStream of(Bytes bytes) {
      return new SplitInput(bytes.asBuffer(), 0, null);
    }

    @Override
    public int read() throws IOException {
      if (isInBody()) {
        int next = body.read();
        if (next >= 0) {
          return next;
        }
        body = null;
      }
      return header.hasRemaining() ? Byte.toUnsignedInt(header.get()) : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      if (isInBody()) {
        int count = body.read(target, offset, length);
        if (count >= 0) {
          return count;
        }
        body = null;
      }
      int count = Math.min(length, (body == null ? header.limit() : bodyAt) - header.position());
      header.get(target, offset, count);
      return count == 0 ? -1 : count;
    }

    private boolean isInBody() {
      return body != null && header.position() == bodyAt;
    }
  }
}
