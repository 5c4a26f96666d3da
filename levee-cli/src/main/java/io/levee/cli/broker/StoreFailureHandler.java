package io.levee.cli.broker;

import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.activemq.util.DefaultIOExceptionHandler;

/** Remembers a failure of the store, because a broker that is stopping does not report it. */
final class StoreFailureHandler extends DefaultIOExceptionHandler {

  private final AtomicReference<IOException> first = new AtomicReference<>();

  @Override
  public void handle(IOException failure) {
    if (failure.getCause() instanceof StoreException cause
        && cause.category() == Category.FATAL
        && cause.code() != Code.STORE_CLOSED) {
      first.compareAndSet(null, failure);
    }
    super.handle(failure);
  }

  void throwIfFailed() throws IOException {
    if (first.get() != null) {
      throw first.get();
    }
  }
}
