package io.levee.perf.peer;

import java.io.IOException;
import java.nio.file.Path;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;
import net.openhft.chronicle.core.io.IOTools;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.ExcerptTailer;

/** Chronicle Queue with its defaults, which uses memory-mapped files. */
final class ChronicleLog implements LogPeer {

  private final Path directory;
  private final Payload payload;
  private final Bytes<byte[]> read = Bytes.allocateElasticOnHeap();
  private ChronicleQueue queue;
  private ExcerptAppender appender;
  private long appended;
  private int cleared;

  ChronicleLog(Path directory, Payload payload) {
    this.directory = directory;
    this.payload = payload;
    open();
  }

  private Path files() {
    return directory.resolve("log-" + cleared);
  }

  private void open() {
    queue = ChronicleQueue.single(files().toString());
    appender = queue.createAppender();
    appender.singleThreadedCheckDisabled(true); // several threads use it, one at a time
  }

  @Override
  public void append(long messages) {
    for (long number = 0; number < messages; number++) {
      appender.writeBytes(Bytes.wrapForRead(payload.body(appended++)));
    }
  }

  @Override
  public long replay() {
    long messages = 0;
    try (ExcerptTailer tailer = queue.createTailer().toStart()) {
      while (tailer.readBytes(read.clear())) {
        messages++;
      }
    }
    return messages;
  }

  /** Uses a polling thread, because Chronicle has no notification. */
  @Override
  public AutoCloseable follow(Runnable arrived) {
    ExcerptTailer tailer = queue.createTailer().toEnd();
    tailer.singleThreadedCheckDisabled(true); // only the reader uses it from here on
    Thread reader = new Thread(() -> follow(arrived, tailer), "perf-tailer");
    reader.start();
    return () -> {
      reader.interrupt();
      reader.join();
    };
  }

  private static void follow(Runnable arrived, ExcerptTailer tailer) {
    Bytes<byte[]> message = Bytes.allocateElasticOnHeap();
    try (tailer) {
      while (!Thread.currentThread().isInterrupted()) {
        if (tailer.readBytes(message.clear())) {
          arrived.run();
        } else {
          Thread.onSpinWait();
        }
      }
    }
  }

  @Override
  public void clear() {
    queue.close();
    BackgroundResourceReleaser.releasePendingResources(); // not in the next round
    IOTools.deleteDirWithFilesOrThrow(files().toFile());
    cleared++;
    open();
  }

  @Override
  public void close() throws IOException {
    queue.close();
  }
}
