package io.levee.perf;

import io.levee.leveldb.key.EntryRecord;
import io.levee.perf.peer.Payload;
import io.levee.store.Bytes;
import io.levee.store.Message;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Encodes and decodes a stored message, including its checksum. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@State(Scope.Thread)
public class CodecBenchmark {

  private static final byte[] KEY = new byte[14];

  /** The size of the body. */
  @Param({"128", "1024", "4096"})
  int bytes;

  private EntryRecord message;
  private byte[] stored;

  @Setup
  public void fill() {
    Payload payload = new Payload(bytes);
    Message sent = payload.message(Bytes.utf8(Payload.producerName(1)), 1);
    Bytes body = Bytes.wrap(payload.body(1));
    message =
        new EntryRecord(
            sent.header(), body, body.size(), 1, 0, sent.identity(), 0, 0, 0, EntryRecord.DENSE);
    stored = encode();
  }

  @Benchmark
  public byte[] encode() {
    return message.toBytes(KEY);
  }

  @Benchmark
  public EntryRecord decode() {
    return EntryRecord.fromBytes(KEY, stored);
  }

  EntryRecord message() {
    return message;
  }
}
