package io.levee.perf;

import static io.levee.perf.Feature.BODY_BYTES;
import static io.levee.perf.Feature.timed;

import io.levee.perf.Feature.Side;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ThreadLocalRandom;

/** What the bodies of a feature's messages cost in a plain file, for rows that have no peer. */
final class ByteCosts {

  /** From the page cache, like the stores that were just written. */
  static final Side READ =
      new Side(
          "reading the bytes",
          true,
          (bench, n) -> {
            write(bench.scratch("file"), n, n);
            try (InputStream in = Files.newInputStream(bench.scratch("file"))) {
              return timed(
                  (long) n * BODY_BYTES, () -> in.transferTo(OutputStream.nullOutputStream()));
            }
          });

  static final Side WRITE = writes("writing the bytes", Integer.MAX_VALUE);
  static final Side WRITE_BATCHES = writes("writing, a sync per batch", Feature.BATCH);
  static final Side WRITE_EACH = writes("writing, a sync each", 1);

  private ByteCosts() {}

  /** Returns bytes that do not compress. */
  static byte[] random(int length) {
    byte[] bytes = new byte[length];
    ThreadLocalRandom.current().nextBytes(bytes);
    return bytes;
  }

  private static Side writes(String name, int perSync) {
    return new Side(
        name,
        true,
        (bench, n) -> timed((long) n * BODY_BYTES, () -> write(bench.scratch("file"), n, perSync)));
  }

  private static long write(Path path, int n, int perSync) throws IOException {
    int perWrite = Math.min(perSync, Feature.BATCH);
    byte[] block = random(perWrite * BODY_BYTES);
    try (FileChannel file =
        FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (int done = 0; done < n; ) {
        int count = Math.min(perWrite, n - done);
        file.write(ByteBuffer.wrap(block, 0, count * BODY_BYTES));
        done += count;
        if (done % perSync == 0 || done == n) {
          file.force(false);
        }
      }
      return file.size();
    }
  }
}
