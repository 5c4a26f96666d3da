package io.levee.testkit;

import io.levee.store.MessageStore;
import java.time.InstantSource;
import java.util.List;

/**
 * The storage of a store under test, such as a directory. A contract opens the store, closes it
 * with {@link MessageStore#close}, and reopens it on the same data.
 */
public interface StoreFixture extends AutoCloseable {

  /**
   * Opens the store on the data of the previous open, or empty the first time. The store must take
   * its time from {@code clock}, and remove expired messages in the background within seconds.
   */
  MessageStore open(InstantSource clock);

  /** Checks all stored data and returns the problems found. Called only while no store is open. */
  List<String> check();

  /** Returns the limits with which the store is opened. */
  StoreLimits limits();

  /** Releases the storage and its data. Called only while no store is open. */
  @Override
  void close();
}
