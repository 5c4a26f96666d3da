package io.levee.leveldb.engine.salvage;

import io.levee.store.ProgressListener;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;

/** One phase of the work: reports its progress, and ends it if the thread is interrupted. */
record Progress(ProgressListener listener, String phase, long total) {

  void report(long done) {
    if (Thread.currentThread().isInterrupted()) {
      throw new UncheckedIOException(new InterruptedIOException("interrupted"));
    }
    listener.progress(phase, done, total);
  }
}
