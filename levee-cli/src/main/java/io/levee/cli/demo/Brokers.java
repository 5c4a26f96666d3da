package io.levee.cli.demo;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** The broker processes under test. Each {@code log} receives lines for the user. */
interface Brokers {

  /** Starts them, and returns when one accepts connections. */
  void start(Consumer<String> log) throws IOException, InterruptedException;

  /** The addresses that clients try, once the brokers have started. */
  List<String> addresses();

  /** Kills the active broker with SIGKILL, and returns what to call it in the output. */
  String killActive() throws IOException, InterruptedException;

  /** Restarts the killed broker, and returns when a broker accepts connections. */
  void recover(Consumer<String> log) throws IOException, InterruptedException;

  /** Throws if a broker has exited by itself. */
  void requireRunning() throws IOException;

  /** Compares the running brokers' stores, and returns a line for each problem. */
  List<String> compareStores(Consumer<String> log) throws IOException, InterruptedException;

  /** Shuts them down cleanly. */
  void stop() throws IOException, InterruptedException;

  /** The brokers' data directories. */
  List<Path> directories();
}
