package io.levee.ratis.directory;

import io.levee.ratis.log.EntryId;
import io.levee.store.Crc32c;
import io.levee.store.StoreException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The content of {@code levee.state}: a checksummed record of what Ratis's own files cannot prove.
 *
 * <pre>
 *   version u8 (1), identity (UTF), member list length i32, member list,
 *   last term i64, last index i64, stopped u8, tail (UTF), forgotten (UTF), CRC-32C u32
 * </pre>
 *
 * @param identity a copy of {@code replica.properties}
 * @param members the newest member list that the node has applied
 * @param last the end of the Raft log at the last start or clean stop, or its first entries since
 * @param stopped whether that was a clean stop
 * @param tail how the log ended before Ratis truncated it, until the node has caught up
 * @param forgotten how the node learned that it has lost confirmed entries; empty if it has not
 */
public record NodeState(
    Identity identity,
    MemberList members,
    EntryId last,
    boolean stopped,
    RaftLogScan.Tail tail,
    String forgotten) {
  private static final int VERSION = 1;

  /** The state of a stopped node whose log ends with {@code last}. */
  public static NodeState of(Identity identity, MemberList members, EntryId last) {
    return new NodeState(identity, members, last, true, RaftLogScan.Tail.WHOLE, "");
  }

  public NodeState withMembers(MemberList applied) {
    return new NodeState(identity, members.orNewer(applied), last, stopped, tail, forgotten);
  }

  public NodeState runningFrom(EntryId end) {
    return new NodeState(identity, members, end, false, tail, forgotten);
  }

  public NodeState stoppedAt(EntryId end) {
    return new NodeState(identity, members, end, true, tail, forgotten);
  }

  public NodeState withTail(RaftLogScan.Tail end) {
    return new NodeState(identity, members, last, stopped, end, forgotten);
  }

  public NodeState withForgotten(String evidence) {
    return new NodeState(identity, members, last, stopped, tail, evidence);
  }

  /** The tail of {@code log}. What follows the last entry of a clean stop is no entry. */
  public RaftLogScan.Tail tailOf(RaftLogScan log) {
    boolean complete = stopped && log.entry(log.lastIndex()).equals(Optional.of(last));
    return complete ? tail : tail.orWorse(log.tail());
  }

  /** Throws an {@link IllegalArgumentException} if the bytes are damaged. */
  static NodeState parse(byte[] bytes) throws IOException {
    int length = bytes.length - Integer.BYTES;
    if (length < 1 || ByteBuffer.wrap(bytes).getInt(length) != Crc32c.of(bytes, 0, length)) {
      throw new IllegalArgumentException("its checksum is wrong");
    }
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
    int version = in.readUnsignedByte();
    if (version != VERSION) {
      throw new StoreException(
          StoreException.Code.CLUSTER_CONFIGURATION,
          "The node's levee.state has version %d, which is from a newer release. Run that release."
              .formatted(version));
    }
    return new NodeState(
        Identity.parse(in.readUTF()),
        MemberList.parse(in.readNBytes(in.readInt())),
        new EntryId(in.readLong(), in.readLong()),
        in.readBoolean(),
        RaftLogScan.Tail.valueOf(in.readUTF()),
        in.readUTF());
  }

  byte[] toBytes() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeByte(VERSION);
    out.writeUTF(identity.toText());
    out.writeInt(members.toBytes().length);
    out.write(members.toBytes());
    out.writeLong(last.term());
    out.writeLong(last.index());
    out.writeBoolean(stopped);
    out.writeUTF(tail.name());
    out.writeUTF(forgotten);
    out.writeInt(Crc32c.of(bytes.toByteArray()));
    return bytes.toByteArray();
  }
}
