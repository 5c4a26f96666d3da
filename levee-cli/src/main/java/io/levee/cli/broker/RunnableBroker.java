package io.levee.cli.broker;

import java.util.function.Consumer;

/** What {@code levee broker} runs. */
interface RunnableBroker {

  /** Runs until it is stopped, and reports its address whenever it starts to accept clients. */
  void run(Consumer<String> whenReady) throws Exception;

  /** Stops it from another thread, and throws if its store has failed. */
  void stop() throws Exception;
}
