package io.levee.activemq.access;

import io.levee.store.MessageStore;
import java.io.IOException;
import java.util.function.Function;

/** The open store, whose refusals and failures are exceptions that a broker understands. */
public interface StoreAccess {

  /** Asks the store for something, or to do something. */
  <T> T ask(Function<MessageStore, T> question) throws IOException;
}
