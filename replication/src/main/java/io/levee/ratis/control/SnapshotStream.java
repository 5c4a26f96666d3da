package io.levee.ratis.control;

import io.levee.engine.Batch;
import io.levee.ratis.log.EntryId;
import io.levee.store.Crc32c;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;

/**
 * Both ends of a snapshot transfer. Neither buffers more than a few messages, and each gives up
 * when the other stalls.
 *
 * <pre>
 *   stream  = header, batch*, and gRPC's status OK
 *   header  = term i64, index i64, configuration
 *   message = header or batch, CRC-32C u32
 * </pre>
 */
final class SnapshotStream {

  private static final Duration STALL = Duration.ofSeconds(30);
  private static final int MESSAGES_AHEAD = 4;

  /** A message, or the end of the call. */
  private sealed interface Event {}

  private record Received(ByteBuffer message) implements Event {}

  private record Closed(Status status) implements Event {}

  private SnapshotStream() {}

  static SnapshotReceiver sendingTo(ServerCallStreamObserver<byte[]> call) {
    return new SnapshotReceiver() {
      @Override
      public void begin(EntryId entry, byte[] configuration) {
        ByteBuffer header = ByteBuffer.allocate(2 * Long.BYTES + configuration.length);
        header.putLong(entry.term()).putLong(entry.index()).put(configuration);
        call.onNext(withChecksum(header.flip()));
      }

      @Override
      public void entries(Batch batch) {
        awaitReady(call);
        call.onNext(withChecksum(batch.view()));
      }
    };
  }

  /** Polls, because gRPC delivers no callback while the handler of a call is running. */
  private static void awaitReady(ServerCallStreamObserver<byte[]> call) {
    long start = System.nanoTime();
    while (!call.isReady()) {
      if (Context.current().isCancelled() || System.nanoTime() - start > STALL.toNanos()) {
        throw new ControlException("The receiver of the snapshot is gone or has stalled.");
      }
      LockSupport.parkNanos(1_000_000);
    }
  }

  static void receive(ClientCall<byte[], byte[]> call, byte[] request, SnapshotReceiver receiver) {
    BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(byte[] message) {
            events.add(new Received(ByteBuffer.wrap(message)));
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            events.add(new Closed(status));
          }
        },
        new Metadata());
    try {
      call.request(MESSAGES_AHEAD);
      call.sendMessage(request);
      call.halfClose();
      boolean first = true;
      for (ByteBuffer message = next(events); message != null; message = next(events)) {
        call.request(1);
        if (first) {
          EntryId entry = new EntryId(message.getLong(), message.getLong());
          byte[] configuration = new byte[message.remaining()];
          message.get(configuration);
          receiver.begin(entry, configuration);
          first = false;
        } else {
          receiver.entries(Batch.fromParts(List.of(message), 0));
        }
      }
    } finally {
      call.cancel("The receiver has stopped", null);
    }
  }

  /** Null at the regular end. */
  private static ByteBuffer next(BlockingQueue<Event> events) {
    Event event;
    try {
      event = events.poll(STALL.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ControlException("Interrupted while receiving a snapshot.", e);
    }
    if (event instanceof Received received) {
      ByteBuffer content = received.message().slice(0, received.message().limit() - Integer.BYTES);
      if (Crc32c.of(content) != received.message().getInt(content.limit())) {
        throw new ControlException("A part of the snapshot was damaged in transit.");
      }
      return content;
    }
    if (event instanceof Closed closed) {
      if (!closed.status().isOk()) {
        throw closed.status().asRuntimeException();
      }
      return null;
    }
    throw new ControlException("The snapshot has stalled for " + STALL.toSeconds() + " s.");
  }

  private static byte[] withChecksum(ByteBuffer content) {
    int checksum = Crc32c.of(content);
    return ByteBuffer.allocate(content.remaining() + Integer.BYTES)
        .put(content)
        .putInt(checksum)
        .array();
  }
}
