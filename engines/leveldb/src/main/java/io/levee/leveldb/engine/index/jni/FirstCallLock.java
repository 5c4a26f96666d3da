package io.levee.leveldb.engine.index.jni;

import java.io.IOException;

/** Runs calls one at a time until one has succeeded, and without a lock from then on. */
final class FirstCallLock {

  interface Call<T> {
    /** {@code first} says that no call has succeeded yet, and that no other is running. */
    T run(boolean first) throws IOException;
  }

  private volatile boolean succeeded;

  <T> T call(Call<T> call) throws IOException {
    if (!succeeded) {
      synchronized (this) {
        if (!succeeded) {
          T result = call.run(true);
          succeeded = true;
          return result;
        }
      }
    }
    return call.run(false);
  }
}
