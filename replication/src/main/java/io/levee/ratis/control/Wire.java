package io.levee.ratis.control;

import io.levee.store.cluster.Peer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.MethodType;

/** The methods of the control service. Their messages are written with {@link DataOutput}. */
final class Wire {

  static final String SERVICE = "io.levee.Control";

  static final MethodDescriptor<byte[], byte[]> REPORT = method("Report", MethodType.UNARY);
  static final MethodDescriptor<byte[], byte[]> TRANSFER = method("Transfer", MethodType.UNARY);
  static final MethodDescriptor<byte[], byte[]> MEMBERS = method("SetMembers", MethodType.UNARY);
  static final MethodDescriptor<byte[], byte[]> VERIFY = method("StartVerify", MethodType.UNARY);
  static final MethodDescriptor<byte[], byte[]> DIGEST = method("Digest", MethodType.UNARY);
  static final MethodDescriptor<byte[], byte[]> CONFIRM = method("Confirm", MethodType.UNARY);
  static final MethodDescriptor<byte[], byte[]> KEEP_LOG = method("KeepLog", MethodType.UNARY);
  static final MethodDescriptor<byte[], byte[]> OFFER_MEMBERS =
      method("OfferMembers", MethodType.UNARY);
  static final MethodDescriptor<byte[], byte[]> SNAPSHOT =
      method("Snapshot", MethodType.SERVER_STREAMING);

  interface Writer {
    void write(DataOutput out) throws IOException;
  }

  interface Reader<T> {
    T read(DataInputStream in) throws IOException;
  }

  private static final class BytesMarshaller implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] message) {
      return new ByteArrayInputStream(message);
    }

    @Override
    public byte[] parse(InputStream message) {
      try {
        return message.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private Wire() {}

  private static MethodDescriptor<byte[], byte[]> method(String name, MethodType type) {
    return MethodDescriptor.newBuilder(new BytesMarshaller(), new BytesMarshaller())
        .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, name))
        .setType(type)
        .build();
  }

  static byte[] encode(Writer writer) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      writer.write(new DataOutputStream(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  static <T> T decode(byte[] message, Reader<T> reader) {
    try {
      return reader.read(new DataInputStream(new ByteArrayInputStream(message)));
    } catch (IOException | IllegalArgumentException e) {
      throw new ControlException("Cannot read a control message: " + e, e);
    }
  }

  static void writePeers(DataOutput out, List<Peer> peers) throws IOException {
    out.writeInt(peers.size());
    for (Peer peer : peers) {
      out.writeUTF(peer.toString());
    }
  }

  static List<Peer> readPeers(DataInput in) throws IOException {
    List<Peer> peers = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      peers.add(Peer.parse(in.readUTF()));
    }
    return List.copyOf(peers);
  }
}
