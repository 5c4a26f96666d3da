package io.levee.faults.embedded.child;

import io.levee.faults.check.Prefix;
import io.levee.faults.check.Prefix.Cell;
import io.levee.faults.check.Prefix.Mode;
import io.levee.faults.embedded.child.Settings.Setting;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Child;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;

/**
 * One client of the workload. It touches only its own messages, items and branches, so {@link
 * Prefix} can treat its transactions as a sequence. It keeps up with the fast queues and falls
 * behind on the slow ones, so most segments end up with a few live messages among many dead ones.
 */
final class Writer {

  private static final String FAST = "fast-";
  private static final String XA = "xa";
  private static final int MAX_RECEIVES = 12;
  private static final int MAX_SLOW_BACKLOG = 400;

  /** A message with this delay waits through all faults. */
  static final long NEVER_MILLIS = Duration.ofDays(30).toMillis();

  private final FrontEnd.Client client;
  private final Settings settings;
  private final String id;
  private final String read;
  private final SplittableRandom random;
  private final int fastQueues;
  private final int slowQueues;
  private final int slowPercent;
  private final int tinyPercent;
  private final int largePercent;
  private final int maxSkip;

  /** Its messages in each queue, except for the queues that branches and delays fill. */
  private final Map<String, Integer> backlog = new TreeMap<>();

  private final List<Cell> added = new ArrayList<>();
  private final List<Cell> received = new ArrayList<>();
  private final StringBuilder jmsIds = new StringBuilder();
  private Optional<String> inDoubt;

  /** How many transactions come before the end of the branch in doubt. */
  private int doubtLeft;

  private int counter;
  private boolean rejected;
  private boolean stopped;
  private boolean mustStayFailed;
  private Optional<String> failure = Optional.empty();

  /** Takes over its share of what the read with the name {@code read} has found. */
  Writer(FrontEnd frontEnd, Settings settings, int number, String read, Contents contents) {
    this.settings = settings;
    this.id = "w" + number;
    this.read = read;
    client = frontEnd.newClient(id, id + "." + read);
    SplittableRandom shape = new SplittableRandom(settings.get(Setting.SEED));
    fastQueues = shape.nextInt(1, 4);
    slowQueues = shape.nextInt(8) == 0 ? 12 : shape.nextInt(1, 4);
    slowPercent = shape.nextInt(5, 25);
    tinyPercent = shape.nextInt(5, 50);
    largePercent = shape.nextInt(5, 25);
    maxSkip = shape.nextBoolean() ? 0 : 10;
    random = new SplittableRandom(shape.nextLong() + (id + read).hashCode()).split();
    contents.queued().stream().filter(this::isOwn).forEach(cell -> count(cell, 1));
    inDoubt =
        contents.cells().stream()
            .filter(cell -> isOwn(cell) && cell.value().equals(Prefix.IN_DOUBT))
            .map(Cell::name)
            .findFirst();
    doubtLeft = random.nextInt(4);
  }

  private boolean isOwn(Cell cell) {
    return cell.name().startsWith(id + ".");
  }

  private void count(Cell message, int change) {
    String queue = Names.container(message.value());
    if (!queue.equals(Names.ITEMS) && !queue.startsWith(XA) && !queue.startsWith(Names.LATER)) {
      backlog.merge(queue, change, Integer::sum);
    }
  }

  /** A broker's consumer cannot choose its messages, so there each writer has its own queues. */
  private String queue(String name) {
    return settings.is(Setting.BROKER) ? name + "." + id : name;
  }

  boolean hasStopped() {
    return stopped;
  }

  /** Returns the first failure since the last call. */
  Optional<String> takeFailure() {
    Optional<String> first = failure;
    failure = Optional.empty();
    return first;
  }

  /** Runs one random transaction, or one phase of a branch. */
  void step() {
    if (stopped) {
      probe();
    } else if (inDoubt.isPresent() && doubtLeft-- <= 0) {
      complete(random.nextInt(4) > 0 ? Mode.COMMIT : Mode.ROLLBACK);
    } else if (rejected
        && random.nextBoolean()
        && backlog.values().stream().anyMatch(count -> count > 0)) {
      consumeSome(1); // a full disk still accepts a transaction that only consumes
    } else if (inDoubt.isEmpty() && chance(Setting.XA_PERCENT)) {
      prepare();
    } else {
      transact(chance(Setting.BUFFERED_PERCENT) ? Mode.BUFFERED : Mode.SYNC, "", this::mix);
    }
  }

  private boolean chance(Setting percent) {
    return random.nextInt(100) < settings.get(percent);
  }

  private void mix() throws Exception {
    for (int left = random.nextInt(1, 8); left > 0; left--) {
      boolean slow = random.nextInt(100) < slowPercent;
      sendNowOrLater(
          slow ? "slow-" + random.nextInt(slowQueues) : FAST + random.nextInt(fastQueues));
    }
    // This item makes the state after each transaction unique, even if its messages are consumed.
    put("i0", 16);
    if (random.nextInt(4) == 0) {
      put("i" + random.nextInt(1, 6), random.nextInt(50, 1_000));
    }
    for (Map.Entry<String, Integer> queue : backlog.entrySet()) {
      int wanted = random.nextInt(8 * slowQueues) == 0 ? 1 : 0;
      if (queue.getKey().startsWith(FAST)) {
        wanted = random.nextInt(MAX_RECEIVES);
      } else if (queue.getValue() * slowQueues > MAX_SLOW_BACKLOG) {
        wanted = 1;
      }
      receive(queue.getKey(), Math.min(wanted, queue.getValue()), true);
    }
    if (settings.is(Setting.DELAYED_PERCENT) && random.nextInt(4) == 0) {
      receive(queue(Names.LATER), random.nextInt(1, 8), false);
    }
  }

  private void prepare() {
    String branch = id + "." + read + ".x" + ++counter;
    Child.Task work =
        () -> {
          for (int left = random.nextInt(1, 4); left > 0; left--) {
            sendNowOrLater(XA);
          }
          put("ix", 16);
          receive(queue(XA), random.nextInt(6), false);
        };
    if (transact(Mode.PREPARE, branch, work)) {
      inDoubt = Optional.of(branch);
      doubtLeft = random.nextBoolean() ? 0 : random.nextInt(20);
    }
  }

  /** Ends the branch that is in doubt, if there is one. */
  void complete(Mode mode) {
    if (inDoubt.isPresent() && transact(mode, inDoubt.get(), () -> {})) {
      inDoubt = Optional.empty();
    }
  }

  /** Consumes everything that has arrived. */
  void drain() {
    complete(Mode.COMMIT);
    boolean more = true;
    while (more && failure.isEmpty()) {
      more = consumeSome(MAX_RECEIVES);
    }
    for (String queue : List.of(queue(XA), queue(Names.LATER))) {
      do {
        transact(Mode.SYNC, "", () -> receive(queue, MAX_RECEIVES, false));
      } while (!received.isEmpty() && failure.isEmpty());
    }
  }

  /** Returns false if it has no backlog. */
  private boolean consumeSome(int most) {
    backlog.values().removeIf(count -> count <= 0);
    Optional<String> queue = backlog.keySet().stream().findFirst();
    queue.ifPresent(name ->
        transact(Mode.SYNC, "", () -> receive(name, Math.min(most, backlog.get(name)), true)));
    return queue.isPresent() && !received.isEmpty();
  }

  /** Commits words such as {@code +QUEUE=SIZE}, which sends, and {@code -QUEUE=COUNT}. */
  void commit(List<String> words) {
    Child.Task work =
        () -> {
          for (String word : words) {
            Cell cell = Cell.parse(word.substring(1));
            if (word.startsWith("+")) {
              send(cell.name(), Integer.parseInt(cell.value()), 0);
            } else {
              receive(cell.name(), Integer.parseInt(cell.value()), true);
            }
          }
        };
    if (stopped) {
      probe();
    } else {
      transact(Mode.SYNC, "", work);
    }
  }

  /** An embedded store must refuse every commit after one that has failed. */
  private void probe() {
    Mode mode = settings.is(Setting.BROKER) ? Mode.SYNC : Mode.BUFFERED;
    if (transact(mode, "", () -> send(queue(FAST + 0), 100, 0)) && mustStayFailed) {
      Output.report(Finding.FAILED, "The store did not stop after a failed commit of " + id);
    }
    failure = failure.or(() -> Optional.of(Output.OTHER + " " + id + " waits for a read"));
  }

  private void sendNowOrLater(String queue) throws Exception {
    if (!chance(Setting.DELAYED_PERCENT)) {
      send(queue(queue), size(), 0);
    } else if (random.nextInt(10) == 0 && counter < 200) {
      send(queue(Names.LATER), random.nextInt(6_000), NEVER_MILLIS + random.nextInt(2));
    } else {
      send(queue(Names.LATER), size(), 1 + random.nextInt(random.nextInt(4) == 0 ? 1_500 : 100));
    }
  }

  private void send(String queue, int size, long delayMillis) throws Exception {
    String name = Names.message(id, read, ++counter, delayMillis);
    byte[] body = bytes(size);
    added.add(Names.cell(queue, name, body));
    client
        .send(queue, name, body, delayMillis)
        .ifPresent(jmsId -> jmsIds.append(" " + name + "=" + jmsId));
  }

  private void put(String key, int size) {
    byte[] value = bytes(size);
    if (client.put(id + "." + key, value)) {
      added.add(Names.cell(Names.ITEMS, id + "." + key, value));
    }
  }

  private void receive(String queue, int count, boolean present) throws Exception {
    if (count > 0) {
      received.addAll(client.receive(queue, count, random.nextInt(maxSkip + 1), present));
    }
  }

  /** Sizes on both sides of the limits for values in the index, inline bodies and chunks. */
  private int size() {
    int draw = random.nextInt(100);
    if (draw < tinyPercent) {
      return random.nextInt(200);
    }
    if (draw < 100 - largePercent) {
      return random.nextInt(200, 4_000);
    }
    return random.nextInt(100) == 0
        ? 300_000
        : random.nextInt(4_000, random.nextInt(5) == 0 ? 100_000 : 20_000);
  }

  /** Every fifth small body is compressible, so that tables have compressed blocks too. */
  private byte[] bytes(int size) {
    byte[] bytes = new byte[size];
    random.nextBytes(bytes);
    for (int i = 24; counter % 5 == 0 && size < 100_000 && i < size; i++) {
      bytes[i] = bytes[i - 24];
    }
    return bytes;
  }

  /** Records the transaction before it ends, and then its answer. Returns whether it succeeded. */
  private boolean transact(Mode mode, String branch, Child.Task work) {
    added.clear();
    received.clear();
    jmsIds.setLength(0);
    String subject = id + "." + read + ".t" + ++counter;
    // After an unknown outcome, a later transaction could survive alone, and so be no prefix.
    String name = read + "/" + (stopped ? subject : id);
    boolean ending = false;
    try {
      if (mode != Mode.COMMIT && mode != Mode.ROLLBACK) {
        client.begin(Optional.of(branch).filter(xid -> !xid.isEmpty()));
      }
      work.run();
      StringBuilder detail = new StringBuilder((mode + " " + branch).strip());
      added.forEach(cell -> detail.append(" +").append(cell));
      received.forEach(cell -> detail.append(" -").append(cell));
      if (branch.isEmpty() && added.isEmpty() && received.isEmpty()) {
        return true;
      }
      Output.entry(name, subject, Event.WRITE, detail.toString());
      ending = true;
      Output.entry(name, subject, Event.COMMITTED, client.end(mode, branch) + jmsIds.toString());
      added.forEach(cell -> count(cell, 1));
      received.forEach(cell -> count(cell, -1));
      rejected = false;
      return true;
    } catch (Exception e) {
      rejected = client.isRejection(e, ending);
      String text = Output.describe(e);
      if (ending) {
        Output.entry(name, subject, rejected ? Event.ROLLED_BACK : Event.UNKNOWN, text);
      }
      fail(text, ending);
      return false;
    }
  }

  private void fail(String text, boolean ending) {
    boolean embedded = !settings.is(Setting.BROKER);
    if (embedded && text.startsWith(Output.OTHER)) {
      Output.report(Finding.FAILED, "The store threw an undocumented exception: " + text);
    }
    if (failure.isEmpty()) {
      failure = Optional.of(text);
      Output.print(Output.REFUSED + text);
    }
    if (!rejected && !stopped) {
      stopped = true;
      mustStayFailed = embedded && ending && !text.startsWith("CORRUPT");
      Output.print(Output.STOPPED + text);
    }
    disconnect();
    LockSupport.parkNanos(3_000_000);
  }

  void disconnect() {
    try {
      client.disconnect();
    } catch (Exception e) {
      Output.print(
          "Cannot close the connection of " + id + ": " + e); // its broker may have stopped
    }
  }
}
