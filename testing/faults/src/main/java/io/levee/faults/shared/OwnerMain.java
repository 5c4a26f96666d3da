package io.levee.faults.shared;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * The process of one owner. It waits for the lock, reports the stored messages, and then sends and
 * acknowledges until its store stops. It prints a {@link Report} before and after each operation.
 *
 * <p>Arguments: its name, the directory, and the owner, store and index of {@link Settings}. A line
 * of input is {@link #CLOSE}, or the pause between two sends in milliseconds. The end of the input
 * halts the process.
 */
final class OwnerMain {

  static final String CLOSE = "close";

  /** Short, because an owner reuses only segments that it has written and drained itself. */
  private static final int BACKLOG = 20;

  private static final int RESTING_EVERY = 16;
  private static final int ID_BYTES = 24;
  private static final long RETRY_MILLIS = 200;

  /** Sizes for the index, for the log, and above the inline limit. */
  private static final int[] BODY_BYTES = {64, 64, 200, 1_024, 1_024, 1_024, 3_000, 12_000};

  private final String name;
  private final Owner owner;
  private int backlog;
  private int sequence;
  private String received;

  private OwnerMain(String name, Owner owner) {
    this.name = name;
    this.owner = owner;
  }

  public static void main(String[] arguments) throws Exception {
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (thread, error) -> {
              error.printStackTrace();
              Runtime.getRuntime().halt(1);
            });
    BlockingQueue<String> commands = readCommands();
    String name = arguments[0];
    Path directory = Path.of(arguments[1]);
    Owner owner =
        arguments[2].equals("embedded")
            ? new EmbeddedOwner(directory, arguments[4])
            : new BrokerOwner(
                "shared",
                directory,
                BrokerOwner.withSmallFiles(BrokerOwner.adapter(arguments[3], arguments[4])));
    OwnerMain main = new OwnerMain(name, owner);
    main.reportMessages();
    main.work(commands);
    owner.close();
    System.exit(0);
  }

  private static BlockingQueue<String> readCommands() {
    BlockingQueue<String> commands = new LinkedBlockingQueue<>();
    Thread reader =
        new Thread(
            () -> {
              new BufferedReader(new InputStreamReader(System.in, US_ASCII))
                  .lines()
                  .forEach(commands::add);
              Runtime.getRuntime().halt(0);
            },
            "commands");
    reader.setDaemon(true);
    reader.start();
    return commands;
  }

  private void reportMessages() throws Exception {
    List<byte[]> work = owner.browse(Owner.WORK);
    backlog = work.size();
    for (List<byte[]> queue : List.of(work, owner.browse(Owner.RESTING))) {
      for (byte[] body : queue) {
        Report.FOUND.print(id(body));
        if (!Arrays.equals(body, body(id(body)))) {
          Report.DAMAGED.print(id(body));
        }
      }
    }
    owner.deadLetters().forEach(body -> Report.DEAD_LETTERED.print(id(body)));
    Report.ACTIVE.print(name);
  }

  /** Goes on after a refusal, as a client would: a fenced store must refuse every later try too. */
  private void work(BlockingQueue<String> commands) throws InterruptedException {
    long pauseMillis = Long.MAX_VALUE;
    while (true) {
      String command = commands.poll(pauseMillis, TimeUnit.MILLISECONDS);
      if (CLOSE.equals(command)) {
        return;
      } else if (command != null) {
        pauseMillis = Long.parseLong(command);
      }
      try {
        step();
      } catch (Exception e) {
        Report.REFUSED.print(e.toString());
        if (owner.hasStopped()) {
          return;
        }
        Thread.sleep(RETRY_MILLIS);
      }
    }
  }

  private void step() throws Exception {
    String id = name + "-" + ++sequence;
    boolean resting = sequence % RESTING_EVERY == 0;
    Report.SENDING.print(id);
    owner.send(resting ? Owner.RESTING : Owner.WORK, body(id));
    Report.SENT.print(id);
    backlog += resting ? 0 : 1;
    if (backlog > BACKLOG) {
      owner.consume(
          body -> {
            received = id(body);
            if (!Arrays.equals(body, body(received))) {
              throw new IllegalStateException("The body of " + received + " is damaged");
            }
            Report.ACKNOWLEDGING.print(received);
          });
      Report.ACKNOWLEDGED.print(received);
      backlog--;
    }
  }

  /** The id, then bytes that follow from it and do not compress. */
  private static byte[] body(String id) {
    Random random = new Random(id.hashCode() * 0x9E3779B97F4A7C15L);
    byte[] body = new byte[BODY_BYTES[random.nextInt(BODY_BYTES.length)]];
    random.nextBytes(body);
    byte[] padded = (id + " ".repeat(ID_BYTES)).getBytes(US_ASCII);
    System.arraycopy(padded, 0, body, 0, ID_BYTES);
    return body;
  }

  private static String id(byte[] body) {
    return new String(body, 0, Math.min(body.length, ID_BYTES), US_ASCII).strip();
  }
}
