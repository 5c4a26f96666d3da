package io.levee.activemq.access;

import io.levee.store.MessageStore;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Function;

/** The open store, whose refusals and failures are exceptions that a broker understands. */
public interface StoreAccess {

  /** Applies {@code operation} to the store and returns its result. */
  <T> T call(Function<MessageStore, T> operation) throws IOException;

  /** Like {@link #call}, for an operation without a result. */
  default void run(Consumer<MessageStore> operation) throws IOException {
    call(store -> {
      operation.accept(store);
      return null;
    });
  }
}
