package io.levee.ratis.control;

import io.levee.store.cluster.Verification.Digest;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** Serves a {@link Control} over gRPC. */
public final class ControlService {

  private static final byte[] DONE = {};

  private ControlService() {}

  public static ServerServiceDefinition of(Control node) {
    return ServerServiceDefinition.builder(Wire.SERVICE)
        .addMethod(Wire.REPORT, unary(in -> Wire.encode(node.report()::write)))
        .addMethod(
            Wire.TRANSFER,
            unary(in -> {
              node.transfer(cluster(in), in.readUTF(), timeout(in));
              return DONE;
            }))
        .addMethod(
            Wire.MEMBERS,
            unary(in -> {
              node.setMembers(cluster(in), Wire.readPeers(in), Wire.readPeers(in), timeout(in));
              return DONE;
            }))
        .addMethod(
            Wire.VERIFY,
            unary(in -> {
              long index = node.startVerify(cluster(in));
              return Wire.encode(out -> out.writeLong(index));
            }))
        .addMethod(Wire.DIGEST, unary(in -> encode(node.digest(cluster(in), in.readLong()))))
        .addMethod(
            Wire.CONFIRM,
            unary(in -> {
              long index = node.confirm(cluster(in));
              return Wire.encode(out -> out.writeLong(index));
            }))
        .addMethod(
            Wire.KEEP_LOG,
            unary(in -> {
              node.keepLog(cluster(in), in.readUTF(), in.readLong());
              return DONE;
            }))
        .addMethod(
            Wire.OFFER_MEMBERS,
            unary(in -> {
              node.offerMembers(cluster(in), in.readAllBytes());
              return DONE;
            }))
        .addMethod(
            Wire.SNAPSHOT,
            ServerCalls.asyncServerStreamingCall((request, call) ->
                answer(
                    call,
                    () ->
                        node.snapshot(
                            Wire.decode(request, ControlService::cluster),
                            SnapshotStream.sendingTo((ServerCallStreamObserver<byte[]>) call)))))
        .build();
  }

  private static ServerCallHandler<byte[], byte[]> unary(Wire.Reader<byte[]> handler) {
    return ServerCalls.asyncUnaryCall(
        (request, call) -> answer(call, () -> call.onNext(Wire.decode(request, handler))));
  }

  private static void answer(StreamObserver<byte[]> call, Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      String message = e instanceof ControlException ? e.getMessage() : e.toString();
      call.onError(Status.FAILED_PRECONDITION.withDescription(message).asRuntimeException());
      return;
    }
    call.onCompleted();
  }

  private static byte[] encode(Optional<Digest> digest) {
    return Wire.encode(out -> {
      out.writeBoolean(digest.isPresent());
      if (digest.isPresent()) {
        out.writeUTF(digest.get().sha256());
        out.writeLong(digest.get().keys());
        out.writeLong(digest.get().bytes());
      }
    });
  }

  private static UUID cluster(DataInput in) throws IOException {
    return UUID.fromString(in.readUTF());
  }

  private static Duration timeout(DataInput in) throws IOException {
    return Duration.ofMillis(in.readLong());
  }
}
