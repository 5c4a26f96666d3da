package io.levee.cli.transfer.format;

import io.levee.cli.message.JmsMessage;
import io.levee.cli.message.RawBody;
import io.levee.store.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Tells a second copy of a message from another message with the same id. */
public final class ContentDigest {

  /** What the sender says. Times, priority and delivery state can differ between two copies. */
  private static final List<String> JMS_CONTENT =
      List.of(
          "correlationId",
          "replyTo",
          "jmsType",
          "groupId",
          "groupSequence",
          "properties",
          "rawProperties",
          "bodyType",
          "blobUrl",
          "body",
          RecordReader.STREAMED);

  private ContentDigest() {}

  public static Bytes of(JmsMessage message) throws IOException {
    JsonObject record = JmsFields.write(new JsonObject(), message, "");
    record.fields().keySet().retainAll(JMS_CONTENT);
    record.fields().replaceAll((name, value) -> sorted(value));
    return of(record);
  }

  /** For an application's message. */
  public static Bytes of(Bytes header, RawBody body) throws IOException {
    return of(new JsonObject().put("header", header).body(body));
  }

  /** The order of properties, and of a map message's entries, has no meaning. */
  private static Object sorted(Object value) {
    return value instanceof Map<?, ?> map ? new TreeMap<Object, Object>(map) : value;
  }

  private static Bytes of(JsonObject record) throws IOException {
    MessageDigest digest = sha256();
    RecordWriter writer =
        new RecordWriter(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    writer.write(record);
    writer.flush();
    return Bytes.wrap(digest.digest());
  }

  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every JDK has SHA-256", e);
    }
  }
}
