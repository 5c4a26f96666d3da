package io.levee.cli.broker;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.cli.admin.RootGuard;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.broker.StoreBroker.Settings;
import io.levee.cli.console.ErrorLine;
import io.levee.cli.console.Exit;
import io.levee.cli.console.Output;
import io.levee.cli.option.IndexConverter;
import io.levee.cli.option.SizeConverter;
import io.levee.engine.IndexType;
import io.levee.store.PlainText;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "broker",
    description = "Runs an ActiveMQ broker on a Levee store until it is stopped.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Ctrl-C and SIGTERM shut the broker down cleanly.",
      "With --json, each event (standby, ready) is one line of JSON.",
      "",
      "Example:",
      "  levee broker --directory data --port 61616 --disk-reserve 1.5gb",
      "  levee broker --node-id a --peers a=127.0.0.1:61700,b=127.0.0.1:61701,c=127.0.0.1:61702",
      "",
      "Exit status:",
      "  130  stopped by Ctrl-C",
      "  143  stopped by SIGTERM",
      "  2    invalid command line",
      "  3    the broker failed to start, stopped unexpectedly, or failed while stopping"
    })
public final class BrokerCommand implements Callable<Integer> {

  private static final int MAX_PORT = 65_535;

  @Option(
      names = "--directory",
      paramLabel = "DIR",
      defaultValue = "levee-data",
      description = "Data directory (default: ${DEFAULT-VALUE}).")
  private Path directory;

  @Option(
      names = "--host",
      defaultValue = "127.0.0.1",
      description = "Address to listen on (default: ${DEFAULT-VALUE}, local clients only).")
  private String host;

  @Option(
      names = "--port",
      defaultValue = "61616",
      description = "OpenWire port; 0 picks a free port (default: ${DEFAULT-VALUE}).")
  private int port;

  @Option(
      names = "--memory-limit",
      paramLabel = "SIZE",
      converter = SizeConverter.NotZero.class,
      description = "Memory limit for messages, such as 256mb (default: 60%% of the heap).")
  private Long memoryLimitBytes;

  @Option(
      names = "--store-limit",
      paramLabel = "SIZE",
      converter = SizeConverter.NotZero.class,
      description =
          "Store size limit. At the limit, a send blocks for up to 10 s and then fails"
              + " (default: the store's size plus free disk space, at most 100gb).")
  private Long storeLimitBytes;

  @Option(
      names = "--disk-reserve",
      paramLabel = "SIZE",
      converter = SizeConverter.class,
      defaultValue = "512mb",
      description =
          "Disk space to keep free. Below it, sends fail but acknowledgements succeed"
              + " (default: ${DEFAULT-VALUE}).")
  private long diskReserveBytes;

  @Option(
      names = "--index",
      paramLabel = "INDEX",
      converter = IndexConverter.class,
      description =
          "Index of a new store: leveldb or rocksdb (default: leveldb on a local Linux disk).")
  private IndexType index;

  @Option(
      names = "--create-if-missing",
      arity = "1",
      paramLabel = "true|false",
      description =
          "Whether to create a missing store (default: yes, unless the archive shows that there was one).")
  private Boolean createIfMissing;

  @Option(names = "--jmx", description = "Register the broker's JMX MBeans.")
  private boolean jmx;

  @Option(
      names = "--no-wait",
      description =
          "Fail if another broker has locked the directory, instead of waiting on standby.")
  private boolean noWait;

  @Option(
      names = "--stop-with-stdin",
      hidden = true,
      description = "Stop when standard input closes, so the broker exits with its parent.")
  private boolean stopWithStdin;

  @Mixin private ArchiveArguments archive;

  @Mixin private NodeOptions node;

  @Mixin private Output output;

  @Spec private CommandSpec spec;

  private final AtomicBoolean stopping = new AtomicBoolean();
  private boolean stopFailed; // guarded by this

  @Override
  public Integer call() throws Exception {
    Settings settings = settings();
    requireSensible(settings);
    StorePlace.in(directory, output::warn).requireNoBackup();
    RootGuard.requireOwn(directory);
    Consumer<String> whenLocked = noWait ? null : this::announceStandby;
    RunnableBroker broker =
        settings.replica().isPresent()
            ? new ReplicatedBroker(settings, this::announceStandby)
            : new StoreBroker(settings, whenLocked);
    Thread hook = new Thread(() -> stopAtExit(broker), "levee-stop");
    Runtime.getRuntime().addShutdownHook(hook);
    if (stopWithStdin) {
      stopWithStdin(broker);
    }
    try {
      broker.run(this::announceReady);
    } catch (Exception e) {
      // A start that the user has cancelled is not an error.
      if (stopping.compareAndSet(false, true)) {
        throw e;
      }
    }
    if (stopping.compareAndSet(false, true)) {
      throw new IOException("The broker stopped unexpectedly. Run with --verbose to see why.");
    }
    return hasStopFailed() ? Exit.FAILED : Exit.DONE;
  }

  private void announceStandby(String reason) {
    announce(event("standby").put("reason", reason), "levee broker on standby: " + reason);
  }

  private void announceReady(String address) {
    announce(
        event("ready").put("address", address),
        "levee broker ready on " + address + ", store " + directory.toAbsolutePath());
  }

  private ObjectNode event(String name) {
    ObjectNode event = JsonNodeFactory.instance.objectNode();
    return event.put("event", name).put("directory", directory.toAbsolutePath().toString());
  }

  /** One line, so that a script can wait for it while the broker keeps running. */
  private void announce(ObjectNode event, String text) {
    output.out().println(PlainText.of(output.isJson() ? event.toString() : text));
  }

  private void requireSensible(Settings settings) throws IOException {
    if (noWait && settings.replica().isPresent()) {
      throw new ParameterException(
          spec.commandLine(), "Omit --no-wait: a node waits on standby until it is the leader");
    }
    if (port < 0 || port > MAX_PORT) {
      throw new ParameterException(
          spec.commandLine(), "--port must be between 0 and " + MAX_PORT + ", but is " + port);
    }
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw new IOException(directory + " is not a directory");
    }
  }

  private Settings settings() throws IOException {
    return new Settings(
        directory.toAbsolutePath(),
        host,
        port,
        memoryLimitBytes == null ? 0 : memoryLimitBytes,
        storeLimitBytes == null ? 0 : storeLimitBytes,
        diskReserveBytes,
        Optional.ofNullable(index),
        jmx,
        Optional.ofNullable(createIfMissing),
        archive.setting(),
        node.replica());
  }

  /** Only a halt replaces the signal's exit status. It ends the other shutdown hooks too. */
  private void stopAtExit(RunnableBroker broker) {
    stop(broker);
    if (hasStopFailed()) {
      Runtime.getRuntime().halt(Exit.FAILED);
    }
  }

  /** Waits for a stop that is in progress. */
  private synchronized boolean hasStopFailed() {
    return stopFailed;
  }

  /**
   * Stops the broker once, and makes other callers wait for that. A broker that did not start, or
   * stopped by itself, is left alone.
   */
  private synchronized void stop(RunnableBroker broker) {
    if (!stopping.compareAndSet(false, true)) {
      return;
    }
    try {
      broker.stop();
    } catch (Exception e) {
      stopFailed = true;
      spec.commandLine().getErr().println("levee broker: " + ErrorLine.of(e));
    }
  }

  private void stopWithStdin(RunnableBroker broker) {
    Thread thread =
        new Thread(
            () -> {
              awaitEndOfInput();
              stop(broker);
            },
            "levee-stdin");
    thread.setDaemon(true);
    thread.start();
  }

  private static void awaitEndOfInput() {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      // An input that cannot be read has ended too.
    }
  }
}
