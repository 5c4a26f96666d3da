package io.levee.activemq.schema;

import io.levee.store.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * A job as it is stored.
 *
 * <pre>
 *   version u8 (1), id, cron entry, start u64, delay u64, period u64, repeat u32, fired u32,
 *   payload
 * </pre>
 *
 * <p>Texts are written as {@link java.io.DataOutput#writeUTF} does.
 *
 * @param id its name
 * @param cron when it is due again and again, or empty
 * @param startMillis when it was scheduled
 * @param delayMillis how long after that it was due first
 * @param periodMillis how long after being fired it is due again
 * @param repeat how often it will still be due again; negative for ever
 * @param fired how often it was due before
 * @param payload what is handed to the listeners
 */
public record StoredJob(
    String id,
    String cron,
    long startMillis,
    long delayMillis,
    long periodMillis,
    int repeat,
    int fired,
    Bytes payload) {

  /** The longest cron entry that the format can hold. */
  public static final int MAX_CRON_LENGTH = 65_535;

  private static final int VERSION = 1;

  public boolean isCron() {
    return !cron.isEmpty();
  }

  /** The same under another name. */
  public StoredJob withId(String newId) {
    return new StoredJob(
        newId, cron, startMillis, delayMillis, periodMillis, repeat, fired, payload);
  }

  public StoredJob withStart(long millis) {
    return new StoredJob(id, cron, millis, delayMillis, periodMillis, repeat, fired, payload);
  }

  public StoredJob withPayload(Bytes bytes) {
    return new StoredJob(id, cron, startMillis, delayMillis, periodMillis, repeat, fired, bytes);
  }

  /** The same when it waits for its next time. */
  public StoredJob firedOnce() {
    int left = !isCron() && repeat > 0 ? repeat - 1 : repeat;
    return new StoredJob(
        id, cron, startMillis, delayMillis, periodMillis, left, fired + 1, payload);
  }

  /** The job without a cron entry that this one starts. */
  public StoredJob startedAt(long nowMillis) {
    return new StoredJob(id, "", nowMillis, delayMillis, periodMillis, repeat, 0, payload);
  }

  public Bytes toBytes() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(128 + payload.size());
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeByte(VERSION);
    out.writeUTF(id);
    out.writeUTF(cron);
    out.writeLong(startMillis);
    out.writeLong(delayMillis);
    out.writeLong(periodMillis);
    out.writeInt(repeat);
    out.writeInt(fired);
    out.write(payload.toArray());
    return Bytes.wrap(bytes.toByteArray());
  }

  public static StoredJob fromBytes(Bytes stored) {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(stored.toArray()));
    try {
      int version = in.readUnsignedByte();
      if (version != VERSION) {
        throw new IOException(
            "Unknown scheduled job format " + version + "; this version reads format " + VERSION);
      }
      return new StoredJob(
          in.readUTF(),
          in.readUTF(),
          in.readLong(),
          in.readLong(),
          in.readLong(),
          in.readInt(),
          in.readInt(),
          Bytes.wrap(in.readAllBytes()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
