package io.levee.ratis.directory;

import io.levee.store.cluster.Peer;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/** A Raft log entry that lists the members, as Ratis stores it in {@code raft-meta.conf}. */
public record MemberList(LogEntryProto entry) {
  /** Before the first log entry, when the founders are the members. */
  public static final MemberList NONE = new MemberList(LogEntryProto.getDefaultInstance());

  public static MemberList of(long term, long index, RaftConfigurationProto members) {
    return new MemberList(
        LogEntryProto.newBuilder()
            .setTerm(term)
            .setIndex(index)
            .setConfigurationEntry(members)
            .build());
  }

  /** Parses the result of {@link #toBytes}, or throws an {@link IllegalArgumentException}. */
  public static MemberList parse(byte[] bytes) {
    try {
      MemberList list = new MemberList(LogEntryProto.parseFrom(bytes));
      if (bytes.length > 0 && list.peers().isEmpty()) {
        throw new IllegalArgumentException("it lists no member");
      }
      return list;
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("it is not a member list", e);
    }
  }

  /** The index of the entry; -1 for {@link #NONE}. */
  public long index() {
    return entry.hasConfigurationEntry() ? entry.getIndex() : -1;
  }

  /** During a change, both the old and the new members. */
  public List<Peer> peers() {
    RaftConfigurationProto members = entry.getConfigurationEntry();
    return Stream.concat(members.getPeersList().stream(), members.getOldPeersList().stream())
        .map(peer -> Peer.parse(peer.getId().toStringUtf8() + "=" + peer.getAddress()))
        .distinct()
        .toList();
  }

  public MemberList orNewer(MemberList other) {
    return other.index() > index() ? other : this;
  }

  public byte[] toBytes() {
    return entry.toByteArray();
  }
}
