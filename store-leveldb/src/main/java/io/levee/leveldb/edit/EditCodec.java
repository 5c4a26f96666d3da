package io.levee.leveldb.edit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.Position;
import io.levee.store.topic.DelayedAppend;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The bytes of a request for edits, and of its result.
 *
 * <pre>
 *   request   = label u64, 1 if it takes dispatched messages u8, count u32, operation*
 *   operation = action, subject's tag u8, subject's fields, target?, for CORRECT a correction
 *   correction = count u32, (name, type, value)*, count u32, removed name*, body?, form
 *   result    = error?, 1 if its outcome is unknown u8, count u32, outcome*, last commit u64, URL?
 *   outcome   = changed u64, reason?, dispatched u64, not persistent u64,
 *               counted u32, their broker sequence limit u64, count u32, disconnected consumer*
 * </pre>
 *
 * <p>A text is its length, a u32, and UTF-8. An optional field starts with 1, or is only 0. There
 * is no version, because a session admits only a client with the store's own protocol. An older
 * store reads a request whole before it applies any of it, and so refuses a new action or subject.
 */
public final class EditCodec {

  /** The most operations in one request. */
  public static final int MAX_OPERATIONS = 1_000;

  /** A request that the store has read. */
  record Request(long label, boolean takesDispatched, List<Edit> edits) {}

  /** The process that has answered: its last commit, and its URL if it is a broker. */
  public record Owner(long commit, Optional<String> url) {
    static final Owner UNKNOWN = new Owner(0, Optional.empty());
  }

  private EditCodec() {}

  /** For {@code dispatched}, see {@link Editor.Client#takesDispatched}. */
  public static byte[] request(List<Edit> edits, long label, boolean dispatched)
      throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeLong(label);
    out.writeBoolean(dispatched);
    out.writeInt(edits.size());
    for (Edit edit : edits) {
      write(out, edit.operation().action().name());
      write(out, edit.subject());
      Optional<Destination> target = edit.operation().target();
      out.writeBoolean(target.isPresent());
      if (target.isPresent()) {
        write(out, target.get());
      }
      if (edit.operation().correction().isPresent()) {
        write(out, edit.operation().correction().get());
      }
    }
    return bytes.toByteArray();
  }

  /** Throws {@link IOException} or {@link IllegalArgumentException} if it is malformed. */
  static Request readRequest(byte[] request) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(request));
    long label = in.readLong();
    boolean dispatched = in.readBoolean();
    int count = in.readInt();
    if (count < 0 || count > MAX_OPERATIONS) {
      throw new IOException("it has " + count + " operations, and the limit is " + MAX_OPERATIONS);
    }
    List<Edit> edits = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Operation.Action action = Operation.Action.valueOf(text(in));
      edits.add(
          new Edit(
              new Operation(
                  action,
                  subject(in),
                  in.readBoolean() ? Optional.of(destination(in)) : Optional.empty(),
                  action == Operation.Action.CORRECT
                      ? Optional.of(correction(in))
                      : Optional.empty())));
    }
    if (in.available() > 0) {
      throw new IOException("it has " + in.available() + " bytes after its last operation");
    }
    return new Request(label, dispatched, edits);
  }

  static byte[] result(List<Edit> edits, Optional<String> error, boolean unknown, Owner owner)
      throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    write(out, error.map(Bytes::utf8));
    out.writeBoolean(unknown);
    out.writeInt(edits.size());
    for (Edit edit : edits) {
      out.writeLong(edit.changed());
      write(out, edit.reasonLeft().map(Bytes::utf8));
      out.writeLong(edit.dispatched());
      out.writeLong(edit.unstored());
      write(out, edit.counted());
      out.writeInt(edit.disconnected().size());
      for (String consumer : edit.disconnected()) {
        write(out, consumer);
      }
    }
    out.writeLong(owner.commit());
    write(out, owner.url().map(Bytes::utf8));
    return bytes.toByteArray();
  }

  /**
   * Records the outcomes in the {@code edits} that were requested.
   *
   * @throws IOException with the store's error, after the outcomes before it were recorded
   */
  public static Owner readResult(byte[] result, List<Edit> edits) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(result));
    Optional<String> error;
    Owner owner;
    boolean unknown;
    try {
      error = optional(in).map(Bytes::toUtf8);
      unknown = in.readBoolean();
      int count = in.readInt();
      if (count < 0 || count > edits.size()) {
        throw new IOException("it has " + count + " outcomes for " + edits.size() + " operations");
      }
      for (Edit edit : edits.subList(0, count)) {
        edit.count(in.readLong());
        optional(in).map(Bytes::toUtf8).ifPresent(edit::leave);
        edit.countDispatched(in.readLong());
        edit.countUnstored(in.readLong());
        edit.found(unstored(in));
        for (int consumers = in.readInt(); consumers > 0; consumers--) {
          edit.disconnect(text(in));
        }
      }
      owner = new Owner(in.readLong(), optional(in).map(Bytes::toUtf8));
    } catch (IOException e) {
      throw new UnknownEditOutcomeException(
          "The store's answer is malformed: %s."
              .formatted(Objects.requireNonNullElse(e.getMessage(), "it is cut short")));
    }
    if (error.isPresent()) {
      throw unknown ? new UnknownEditOutcomeException(error.get()) : new IOException(error.get());
    }
    return owner;
  }

  private static void write(DataOutputStream out, Subject subject) throws IOException {
    switch (subject) {
      case Subject.Stored stored -> {
        out.writeByte('M');
        write(out, stored.source());
        write(out, stored.position());
        write(out, stored.subscription());
      }
      case Subject.Retry retry -> {
        out.writeByte('R');
        write(out, retry.queue());
        write(out, retry.position());
      }
      case Subject.Job job -> {
        out.writeByte('J');
        write(out, job.queue());
        out.writeLong(job.key().dueAtMillis());
        out.writeLong(job.key().number());
      }
      case Subject.Append delayed -> {
        out.writeByte('A');
        write(out, delayed.append().topic());
        out.writeLong(delayed.append().dueAtMillis());
        out.writeLong(delayed.append().number());
      }
      case Subject.Scheduled job -> {
        out.writeByte('S');
        write(out, job.scheduler());
        write(out, job.id());
        out.writeLong(job.dueAtMillis());
        out.writeLong(job.number());
      }
      case Subject.Whole whole -> {
        out.writeByte('P');
        write(out, whole.destination());
        out.writeInt(whole.id());
        out.writeLong(whole.lastSequence());
        write(out, whole.unstored());
      }
      case Subject.Log log -> {
        out.writeByte('T');
        write(out, log.topic());
        out.writeLong(log.createdAtMillis());
        out.writeLong(log.lastPosition());
      }
      case Subject.Removal removal -> {
        out.writeByte('X');
        write(out, removal.destination());
        write(out, removal.subscription());
        out.writeBoolean(removal.withMessages());
      }
      case Subject.Damaged damaged -> {
        out.writeByte('D');
        write(out, damaged.key().toArray());
      }
      case Subject.Branch branch -> {
        out.writeByte('B');
        write(out, branch.id().toString());
      }
    }
  }

  private static Subject subject(DataInputStream in) throws IOException {
    int tag = in.readUnsignedByte();
    return switch (tag) {
      case 'M' -> new Subject.Stored(destination(in), position(in), optional(in));
      case 'R' -> new Subject.Retry(destination(in), position(in));
      case 'J' ->
          new Subject.Job(destination(in), new DelayedJob.Key(in.readLong(), in.readLong()));
      case 'A' -> new Subject.Append(new DelayedAppend(text(in), in.readLong(), in.readLong()));
      case 'S' -> new Subject.Scheduled(text(in), text(in), in.readLong(), in.readLong());
      case 'P' -> new Subject.Whole(destination(in), in.readInt(), in.readLong(), unstored(in));
      case 'T' -> new Subject.Log(text(in), in.readLong(), in.readLong());
      case 'X' -> new Subject.Removal(destination(in), optional(in), in.readBoolean());
      case 'D' -> new Subject.Damaged(Bytes.wrap(bytes(in)));
      case 'B' -> new Subject.Branch(BranchId.parse(text(in)));
      default -> throw new IOException("a subject has the unknown kind " + tag);
    };
  }

  private static void write(DataOutputStream out, Correction correction) throws IOException {
    out.writeInt(correction.set().size());
    for (Correction.Property property : correction.set()) {
      write(out, property.name());
      write(out, property.type());
      write(out, property.value());
    }
    out.writeInt(correction.remove().size());
    for (String name : correction.remove()) {
      write(out, name);
    }
    write(out, correction.body());
    write(out, correction.form().name());
  }

  private static Correction correction(DataInputStream in) throws IOException {
    List<Correction.Property> set = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      set.add(new Correction.Property(text(in), text(in), text(in)));
    }
    List<String> remove = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      remove.add(text(in));
    }
    return new Correction(set, remove, optional(in), Correction.Form.valueOf(text(in)));
  }

  private static void write(DataOutputStream out, Destination destination) throws IOException {
    write(out, destination.kind().name());
    write(out, destination.name());
  }

  private static Destination destination(DataInputStream in) throws IOException {
    return new Destination(Destination.Kind.valueOf(text(in)), text(in));
  }

  private static void write(DataOutputStream out, Subject.Unstored unstored) throws IOException {
    out.writeInt(unstored.count());
    out.writeLong(unstored.beforeSequence());
  }

  private static Subject.Unstored unstored(DataInputStream in) throws IOException {
    return new Subject.Unstored(in.readInt(), in.readLong());
  }

  private static void write(DataOutputStream out, Position position) throws IOException {
    out.writeInt(position.destinationId());
    out.writeInt(position.lane());
    out.writeLong(position.sequence());
  }

  private static Position position(DataInputStream in) throws IOException {
    return new Position(in.readInt(), in.readInt(), in.readLong());
  }

  private static void write(DataOutputStream out, Optional<Bytes> field) throws IOException {
    out.writeBoolean(field.isPresent());
    if (field.isPresent()) {
      write(out, field.get().toArray());
    }
  }

  private static Optional<Bytes> optional(DataInputStream in) throws IOException {
    return in.readBoolean() ? Optional.of(Bytes.wrap(bytes(in))) : Optional.empty();
  }

  private static void write(DataOutputStream out, String text) throws IOException {
    write(out, text.getBytes(UTF_8));
  }

  private static String text(DataInputStream in) throws IOException {
    return new String(bytes(in), UTF_8);
  }

  private static void write(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  private static byte[] bytes(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > in.available()) {
      throw new IOException("a field of " + length + " bytes does not fit into it");
    }
    return in.readNBytes(length);
  }
}
