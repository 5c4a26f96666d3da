package io.levee.ratis.control;

import io.levee.ratis.security.TransportSecurity;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.Verification.Digest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;

/**
 * Calls one node. After a failed connection gRPC backs off, so use a new client for a retry. A
 * {@link #close} from another thread ends running calls.
 */
public final class ControlClient implements Control, AutoCloseable {

  private final Peer peer;
  private final Duration answerTime;
  private final ManagedChannel channel;

  /** {@code answerTime} limits each call, in addition to the timeout that it may carry. */
  public ControlClient(Peer peer, TransportSecurity security, Duration answerTime) {
    security.requireAllowed(peer);
    this.peer = peer;
    this.answerTime = answerTime;
    // A message of a snapshot holds at least one value, whatever its size.
    this.channel = security.channel(peer).maxInboundMessageSize(Integer.MAX_VALUE).build();
  }

  @Override
  public NodeReport report() {
    return Wire.decode(call(Wire.REPORT, Duration.ZERO, out -> {}), NodeReport::read);
  }

  @Override
  public void transfer(UUID cluster, String nodeId, Duration timeout) {
    call(
        Wire.TRANSFER,
        timeout,
        cluster,
        out -> {
          out.writeUTF(nodeId);
          out.writeLong(timeout.toMillis());
        });
  }

  @Override
  public void setMembers(UUID cluster, List<Peer> expected, List<Peer> members, Duration timeout) {
    call(
        Wire.MEMBERS,
        timeout,
        cluster,
        out -> {
          Wire.writePeers(out, expected);
          Wire.writePeers(out, members);
          out.writeLong(timeout.toMillis());
        });
  }

  @Override
  public long startVerify(UUID cluster) {
    byte[] answer = call(Wire.VERIFY, Duration.ZERO, cluster, out -> {});
    return Wire.decode(answer, in -> in.readLong());
  }

  @Override
  public Optional<Digest> digest(UUID cluster, long index) {
    byte[] answer = call(Wire.DIGEST, Duration.ZERO, cluster, out -> out.writeLong(index));
    return Wire.decode(
        answer,
        in ->
            in.readBoolean()
                ? Optional.of(new Digest(in.readUTF(), in.readLong(), in.readLong()))
                : Optional.empty());
  }

  @Override
  public long confirm(UUID cluster) {
    byte[] answer = call(Wire.CONFIRM, Duration.ZERO, cluster, out -> {});
    return Wire.decode(answer, in -> in.readLong());
  }

  @Override
  public void keepLog(UUID cluster, String nodeId, long after) {
    call(
        Wire.KEEP_LOG,
        Duration.ZERO,
        cluster,
        out -> {
          out.writeUTF(nodeId);
          out.writeLong(after);
        });
  }

  @Override
  public void offerMembers(UUID cluster, byte[] members) {
    call(Wire.OFFER_MEMBERS, Duration.ZERO, cluster, out -> out.write(members));
  }

  @Override
  public void snapshot(UUID cluster, SnapshotReceiver receiver) {
    try {
      SnapshotStream.receive(
          channel.newCall(Wire.SNAPSHOT, CallOptions.DEFAULT),
          Wire.encode(out -> out.writeUTF(cluster.toString())),
          receiver);
    } catch (StatusRuntimeException e) {
      throw failure(e);
    }
  }

  /** For a request that begins with the cluster's id. */
  private byte[] call(
      MethodDescriptor<byte[], byte[]> method, Duration work, UUID cluster, Wire.Writer rest) {
    return call(
        method,
        work,
        out -> {
          out.writeUTF(cluster.toString());
          rest.write(out);
        });
  }

  private byte[] call(MethodDescriptor<byte[], byte[]> method, Duration work, Wire.Writer request) {
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(
            answerTime.plus(work).toMillis(), TimeUnit.MILLISECONDS);
    try {
      return ClientCalls.blockingUnaryCall(channel, method, options, Wire.encode(request));
    } catch (StatusRuntimeException e) {
      throw failure(e);
    }
  }

  private ControlException failure(StatusRuntimeException e) {
    Status status = e.getStatus();
    String problem =
        switch (status.getCode()) {
          case FAILED_PRECONDITION -> status.getDescription();
          case DEADLINE_EXCEEDED -> "No answer in time.";
          default -> TransportSecurity.handshakeProblem(e).orElseGet(() -> describe(e));
        };
    return new ControlException("Node " + peer + ": " + problem, e);
  }

  private static String describe(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return "No answer (" + (cause.getMessage() != null ? cause.getMessage() : cause) + ").";
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
