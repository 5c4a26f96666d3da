package io.levee.faults.swarm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.activemq.repair.JmsNameResolver;
import io.levee.leveldb.StoreBackup;
import io.levee.leveldb.StoreRepair;
import io.levee.store.NameResolver;
import io.levee.store.ProgressListener;
import io.levee.store.RepairReport;
import io.levee.store.StoreException;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A child JVM that serves many seeds. It executes one command for each line of input, whose words
 * are separated by tabs. It prints {@link #SEEN} lines, and then {@link #DONE} or {@link #FAILED}.
 * All other output is the log.
 */
final class SwarmMain {

  static final String SEEN = "@seen ";
  static final String DONE = "@done ";
  static final String FAILED = "@failed ";

  /** Makes the child print with writev, so that errors injected at write miss its output. */
  static final String WRITEV_PROPERTY = "levee.swarm.writev";

  private static final boolean WRITEV = Boolean.getBoolean(WRITEV_PROPERTY);
  private static final FileOutputStream OUT = new FileOutputStream(FileDescriptor.out);

  /** A write to a pipe is atomic up to 4 KiB, so a kill cannot tear a line of this length. */
  private static final int MAX_LINE_CHARS = 3_000;

  /** Stands for the archive while the JVM only loads its classes. */
  static final String TRAINING = "training";

  /** Opens a store. {@code archive} is the optional last word of the command, or empty. */
  interface Opener {
    FrontEnd open(Path directory, Settings settings, boolean skipDamaged, String archive)
        throws Exception;
  }

  private final Opener opener;
  private FrontEnd frontEnd;

  private SwarmMain(Opener opener) {
    this.opener = opener;
  }

  /** With a directory as its argument, it only loads its classes, for class-data sharing. */
  public static void main(String[] args) throws Exception {
    serve(args, (directory, settings, skip, archive) -> openPlain(directory, settings, skip));
  }

  static void serve(String[] args, Opener opener) throws Exception {
    System.setErr(new PrintStream(new LogLines(), true, UTF_8));
    SwarmMain child = new SwarmMain(opener);
    if (args.length > 0) {
      child.train(Path.of(args[0]));
    }
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      try {
        print(DONE + child.execute(line.split("\t", -1)));
      } catch (Exception e) {
        print(FAILED + describe(e));
      }
    }
    System.exit(0);
  }

  private void train(Path directory) throws Exception {
    System.setProperty("levee.native.dir", directory.resolve("native").toString());
    for (String settings :
        List.of(
            "embedded,leveldb,65536,1024,4096,256,0,true",
            "broker,rocksdb,65536,1024,4096,256,0,true")) {
      String home = directory.resolve(Settings.parse(settings).frontEnd()).toString();
      execute("open", home, settings, "false", TRAINING);
      for (int id = 0; id < 40; id += 2) {
        execute("commit", "send,q," + id + ",100 send,q," + (id + 1) + ",9000");
        execute("commit", "receive,q,1,0");
      }
      execute("close");
      execute("open", home, settings, "false", TRAINING);
      execute("read");
      execute("close");
    }
  }

  private String execute(String... words) throws Exception {
    switch (words[0]) {
      case "commit" -> {
        long began = System.currentTimeMillis();
        List<String> ids = frontEnd.commit(Transaction.parse(words[1]), SwarmMain::print);
        return new Confirmation(began, System.currentTimeMillis(), frontEnd.lastCommit(), ids)
            .format();
      }
      case "repair" -> {
        return repair(Path.of(words[1]), Path.of(words[2]), Settings.parse(words[3]));
      }
      case "open" ->
          frontEnd =
              opener.open(
                  Path.of(words[1]),
                  Settings.parse(words[2]),
                  Boolean.parseBoolean(words[3]),
                  words.length > 4 ? words[4] : "");
      case "read" -> frontEnd.read(SwarmMain::print);
      case "limit" -> frontEnd.limitStoreUsage(Long.parseLong(words[1]));
      case "close" -> frontEnd.close();
      case "backup" ->
          // The command prints these warnings, so the oracle has to see them too.
          StoreBackup.create(Path.of(words[1]), Path.of(words[2]), ProgressListener.NONE)
              .warnings()
              .forEach(warning -> print("WARN " + StoreBackup.class.getName() + " - " + warning));
      case "restore" ->
          StoreBackup.restore(
              Path.of(words[1]),
              Path.of(words[2]),
              EmbeddedFrontEnd.options(Settings.parse(words[3])),
              ProgressListener.NONE);
      default -> {
        return frontEnd.execute(words);
      }
    }
    return "";
  }

  static FrontEnd openPlain(Path directory, Settings settings, boolean skipDamaged)
      throws Exception {
    return settings.broker()
        ? new BrokerFrontEnd(directory, settings, skipDamaged)
        : new EmbeddedFrontEnd(directory, settings, skipDamaged);
  }

  private static String repair(Path source, Path target, Settings settings) {
    NameResolver names = settings.broker() ? new JmsNameResolver() : NameResolver.NONE;
    RepairReport report =
        StoreRepair.repair(
            source, target, EmbeddedFrontEnd.options(settings), names, ProgressListener.NONE);
    report.lines().forEach(line -> print("Report: " + line));
    return "%s %s %s %s"
        .formatted(report.lossless(), report.lost(), report.exact(), report.mayRedeliver());
  }

  /** Begins with the store's error code, or with OTHER if the store is not among the causes. */
  private static String describe(Exception failure) {
    String code = "OTHER";
    List<String> causes = new ArrayList<>();
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      causes.add(cause.toString());
      if (code.equals("OTHER") && cause instanceof StoreException refusal) {
        code = refusal.code().name();
      }
    }
    if (code.equals("OTHER")) {
      failure.printStackTrace(System.err);
    }
    return code + " " + String.join(" <- ", causes);
  }

  private static void print(Seen message) {
    print(SEEN + message.format());
  }

  private static synchronized void print(String text) {
    String shortened = text.substring(0, Math.min(text.length(), MAX_LINE_CHARS));
    byte[] line = (shortened.replace('\n', ' ') + "\n").getBytes(UTF_8);
    boolean interrupted = Thread.interrupted(); // or the channel would close
    try {
      if (WRITEV) {
        OUT.getChannel().write(new ByteBuffer[] {ByteBuffer.wrap(line)});
      } else {
        OUT.write(line);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Keeps the log from splitting a reply. */
  private static final class LogLines extends ByteArrayOutputStream {
    @Override
    public synchronized void flush() {
      if (count > 0 && buf[count - 1] == '\n') {
        toString(UTF_8).lines().forEach(SwarmMain::print);
        reset();
      }
    }
  }
}
