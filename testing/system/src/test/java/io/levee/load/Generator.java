package io.levee.load;

import static io.levee.load.Scenario.ALL;
import static io.levee.load.Scenario.SHORT_SCAN;
import static io.levee.load.Scenario.STOCK_SCAN;

import io.levee.load.Scenario.Ack;
import io.levee.load.Scenario.Audit;
import io.levee.load.Scenario.Browse;
import io.levee.load.Scenario.Consume;
import io.levee.load.Scenario.Destination;
import io.levee.load.Scenario.Fill;
import io.levee.load.Scenario.Manage;
import io.levee.load.Scenario.Message;
import io.levee.load.Scenario.Operation;
import io.levee.load.Scenario.Pause;
import io.levee.load.Scenario.Restart;
import io.levee.load.Scenario.Selector;
import io.levee.load.Scenario.Source;
import io.levee.load.Scenario.Stall;
import io.levee.load.Scenario.Subscribe;
import io.levee.load.Scenario.Work;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Draws a scenario from a seed: a backlog, some random steps, and a drain. */
final class Generator {

  static final int MAX_SIZE = 1 << 20;

  /** What ActiveMQ adds to a body's size in {@code memoryUsage}. */
  private static final int OVERHEAD = 1024;

  // These bound a seed's CPU time. The first applies to the backlog, the others to each step.
  private static final int MESSAGES = 4_000;
  private static final int DELIVERIES = 6_000;
  private static final int DELIVERED_BYTES = 100 << 20;

  /** A destination and the shape of its backlog. Each {@code period}th message is large. */
  private record Backlog(
      Destination destination,
      List<Source> sources,
      int count,
      int small,
      int large,
      int period,
      int kinds,
      int groups) {

    int meanSize() {
      return small + (large - small) / period + OVERHEAD;
    }
  }

  private final SplittableRandom random;
  private final List<Backlog> backlogs = new ArrayList<>();
  private final List<Message> messages = new ArrayList<>();
  private final List<List<Work>> steps = new ArrayList<>();
  private final Map<Source, Consume> stalled = new LinkedHashMap<>();
  private final int scanMillis;
  private int plainSubscribers;
  private int restarts;

  private Generator(long seed) {
    random = new SplittableRandom(seed);
    scanMillis = chance(65) ? SHORT_SCAN : STOCK_SCAN;
  }

  static Scenario scenario(long seed) {
    return new Generator(seed).generate(seed);
  }

  /** Returns a tiny scenario that makes a broker load its usual classes. */
  static Scenario sample() {
    Source queue = Source.queue(new Destination("queue"));
    List<Work> steps =
        List.of(
            new Subscribe(new Source(new Destination("topic"), 0, true, new Selector(0, 1))),
            new Fill(queue.destination(), 0, 1, 1, ""),
            new Manage(queue, Operation.MOVE, Selector.NONE, ALL, 0),
            new Audit(List.of()));
    List<Message> message = List.of(new Message(0, 0, 100, true, 4, 0, 0));
    return new Scenario(0, 0, SHORT_SCAN, message, steps.stream().map(List::of).toList());
  }

  private Scenario generate(long seed) {
    if (seed % 5 == 0 || seed % 5 == 2) {
      blockedQueue(seed % 5 == 0);
    } else if (seed % 10 == 6) {
      largeMessagesInManyQueues();
    }
    int percent =
        pick(
            logUniform(1, 25),
            between(5, 50),
            between(25, 100),
            between(70, 100),
            logUniform(100, 300));
    double[] shares =
        random.doubles(pick(1, 1, 1, 1, 2, 2, 3, 3, 4, 10), 0.1, 1).map(x -> x * x).toArray();
    double total = Arrays.stream(shares).sum();
    for (double share : shares) {
      backlogs.add(backlog(share / total, (Scenario.HEAP_MB << 20) * 0.7 * percent / 100));
    }
    add(
        backlogs.stream()
            .filter(backlog -> backlog.destination.isTopic())
            .flatMap(backlog -> backlog.sources.stream())
            .<Work>map(Subscribe::new)
            .toList());
    if (chance(25)) {
      stall(pick(backlogs));
    }
    if (chance(25)) {
      List<Work> step = new ArrayList<>();
      backlogs.forEach(backlog -> step.addAll(fills(backlog, backlog.count)));
      step.addAll(chance(50) ? consumers(pick(backlogs), true) : List.of());
      add(step);
    } else {
      backlogs.forEach(backlog -> add(fills(backlog, backlog.count)));
    }
    if (chance(30)) {
      restart();
    }
    Backlog largest = Collections.max(backlogs, Comparator.comparingInt(Backlog::count));
    if (chance(40) && !largest.destination.isTopic() && stalled.isEmpty()) {
      manage(largest);
    }
    Backlog healthy = pick(backlogs);
    if (chance(45)) {
      backlogs.stream().filter(other -> !other.equals(healthy) && chance(90)).forEach(this::stall);
    }
    if (chance(70)) {
      add(consumers(healthy, false));
    }
    for (int left = between(1, 5); left > 0; left--) {
      randomStep(pick(backlogs));
    }
    drain();
    return new Scenario(seed, percent, scanMillis, List.copyOf(messages), List.copyOf(steps));
  }

  /**
   * Consumes the messages after a head that a selector rejects, or that belongs to the group of a
   * stalled consumer. Then drains the queue, so that both brokers go on from the same state.
   */
  private void blockedQueue(boolean bySelector) {
    Destination name = new Destination((chance(40) ? "prioritized." : "") + "blocked.queue");
    Source queue = Source.queue(name);
    int head = between(700, 3_000);
    int rest = between(50, 300);
    int size = pick(logUniform(100, 40_000), 40_000);
    int groups = logUniform(2, 200);
    int first = messages.size();
    for (int i = 0; i < head + rest; i++) {
      boolean inHead = i < head || chance(30);
      int priority = !name.isPrioritized() ? 4 : inHead ? 9 : random.nextInt(10);
      int group = inHead ? 1 : between(2, groups);
      messages.add(new Message(first + i, first, size, true, priority, group, inHead ? 0 : 1));
    }
    String content = "%d B, %d of kind 0 and group 1 first".formatted(size, head);
    add(List.of(new Fill(name, first, head + rest, 50, content)));
    if (chance(30)) {
      add(List.of(new Restart(chance(50))));
    }
    Consume owner =
        new Consume(queue, Selector.NONE, Ack.CLIENT, 20, between(1, 100), ALL, false, false);
    add(bySelector ? List.of() : List.of(new Stall(owner)));
    Selector selector = bySelector ? new Selector(1, 1) : Selector.NONE;
    int others = (int) messages.stream().filter(message -> message.kind() == 1).count();
    Ack ack = pick(Ack.values());
    int batch = ack == Ack.AUTO ? 1 : between(1, 20);
    add(List.of(new Consume(queue, selector, ack, batch, between(1, 50), others, false, false)));
    add(List.of(bySelector ? owner : owner.resumed(ALL)));
  }

  /**
   * Gives each of many queues a large message, together more than the memory, and then consumes
   * them all at once. The restarts empty KahaDB's caches, which would block the producers.
   */
  private void largeMessagesInManyQueues() {
    List<Work> consumers = new ArrayList<>();
    for (int round = 0; round < 2; round++) {
      List<Work> fills = new ArrayList<>();
      for (int queues = between(36, 42); queues > 0; queues--) {
        Destination name = new Destination("large.queue" + consumers.size());
        int id = messages.size();
        int size = between(MAX_SIZE * 7 / 8, MAX_SIZE);
        messages.add(new Message(id, id, size, true, 4, 0, 1));
        fills.add(new Fill(name, id, 1, 1, size + " B"));
        consumers.add(
            new Consume(Source.queue(name), Selector.NONE, Ack.CLIENT, 1, 1, ALL, true, false));
      }
      // One at a time, because the messages in transit are outside every limit.
      fills.forEach(fill -> add(List.of(fill)));
      add(List.of(new Restart(chance(50))));
    }
    add(consumers);
  }

  private Backlog backlog(double share, double totalBytes) {
    boolean topic = chance(30);
    String name = (chance(40) ? "prioritized." : "") + (topic ? "topic" : "queue");
    Destination destination = new Destination(name + backlogs.size());
    int kinds = pick(1, 1, 2, 4);
    List<Source> sources = new ArrayList<>(topic ? List.of() : List.of(Source.queue(destination)));
    int most = (int) (20 + 80 * Math.min(1, 2 * share));
    int subscriptions =
        topic ? pick(logUniform(1, most), logUniform(1, most), between(1, most)) : 0;
    boolean selective = chance(30);
    for (int i = 0; i < subscriptions; i++) {
      Selector selector = selective && chance(50) ? selector(kinds) : Selector.NONE;
      sources.add(new Source(destination, i, true, selector));
    }
    double bytes = share * totalBytes;
    int room = (int) (share * Math.min(MESSAGES, 6 * MESSAGES / sources.size())) + 1;
    int mean = Math.min(MAX_SIZE, (int) (bytes / room));
    int small = logUniform(100, pick(MAX_SIZE, MAX_SIZE / 10, MAX_SIZE / 100));
    int large = small;
    int period = 1;
    if (chance(35)) {
      small = logUniform(100, 10_000);
      large = logUniform(Math.max(mean, small), MAX_SIZE);
      period = Math.min(logUniform(2, 200), Math.max(1, large / Math.max(1, mean)));
    } else if (small + OVERHEAD < mean) {
      small = large = mean;
    }
    int count = (int) Math.max(1, bytes / (small + (large - small) / period + OVERHEAD));
    int groups = !topic && chance(30) ? logUniform(2, 200) : 0;
    return new Backlog(destination, sources, count, small, large, period, kinds, groups);
  }

  private void randomStep(Backlog backlog) {
    Source first = backlog.sources.get(0);
    int draw = random.nextInt(backlog.destination.isTopic() ? 75 : 120);
    if (draw < 30) {
      List<Work> step = consumers(backlog, false);
      Backlog other = pick(backlogs);
      step.addAll(other.equals(backlog) || chance(50) ? List.of() : consumers(other, false));
      add(step);
    } else if (draw < 45) {
      stall(backlog);
    } else if (draw < 57) {
      List<Work> step = fills(backlog, 1 + backlog.count / between(3, 20));
      step.addAll(chance(70) ? consumers(backlog, true) : List.of());
      add(step);
    } else if (draw < 62 && !stalled.isEmpty()) {
      Source source = pick(List.copyOf(stalled.keySet()));
      add(List.of(stalled.remove(source).resumed(ALL)));
    } else if (draw < 68) {
      restart();
    } else if (draw < 75) {
      add(scanMillis == SHORT_SCAN ? List.of(new Pause()) : List.of());
    } else if (draw < 85 || stalled.containsKey(first)) {
      // No JMX here: a consumer still receives a prefetched message that JMX has removed.
      add(List.of(new Browse(first, chance(30) ? selector(backlog.kinds) : Selector.NONE)));
    } else {
      manage(backlog);
    }
  }

  private void manage(Backlog backlog) {
    Operation operation =
        chance(50)
            ? pick(
                Operation.COPY, Operation.COPY, Operation.MOVE, Operation.REMOVE, Operation.RETRY)
            : pick(Operation.values());
    Selector selector = chance(60) ? selector(backlog.kinds) : Selector.NONE;
    int maximum = chance(operation == Operation.COPY ? 60 : 25) ? ALL : part(backlog);
    add(
        List.of(
            new Manage(backlog.sources.get(0), operation, selector, maximum, random.nextInt(100))));
  }

  private void restart() {
    if (restarts++ < 1 || (restarts == 2 && chance(30))) {
      stalled.clear();
      add(List.of(new Restart(chance(50))));
    }
  }

  private List<Work> fills(Backlog backlog, int count) {
    List<Work> fills = new ArrayList<>();
    int head = chance(60) ? Math.min(between(100, 550), count * 3 / 4) : 0;
    int producers = Math.min(count, pick(1, 1, 1, 2, 3));
    for (int i = 0; i < producers; i++) {
      fills.add(fill(backlog, count / producers, head / producers));
    }
    return fills;
  }

  /** A head of kind 0 comes first, which most selectors leave in the queue. */
  private Fill fill(Backlog backlog, int count, int head) {
    int first = messages.size();
    // Each subscription spools its own copy of a non-persistent message.
    boolean persistent = backlog.sources.size() > 4 || chance(85);
    for (int i = 0; i < count; i++) {
      messages.add(
          new Message(
              first + i,
              first,
              (i + 1) % backlog.period == 0 ? backlog.large : backlog.small,
              persistent,
              backlog.destination.isPrioritized() ? random.nextInt(10) : 4,
              backlog.groups == 0 ? 0 : between(1, backlog.groups),
              i < head ? 0 : between(1, backlog.kinds)));
    }
    int batch =
        (count < 1000 || !persistent) && chance(30)
            ? 0
            : Math.min(logUniform(10, 500), (4 << 20) / backlog.meanSize());
    String content =
        "%s, %d B, 1 in %d has %d B, %d groups, %d of kind 0 then kinds 1..%d"
            .formatted(
                persistent ? "persistent" : "non-persistent",
                backlog.small,
                backlog.period,
                backlog.large,
                backlog.groups,
                head,
                backlog.kinds);
    return new Fill(backlog.destination, first, count, batch, content);
  }

  private void stall(Backlog backlog) {
    List<Source> sources = someSources(backlog);
    if (backlog.destination.isTopic() && chance(30)) {
      sources = List.of(plainSubscriber(backlog));
    }
    List<Work> step = new ArrayList<>();
    for (Source source : sources) {
      if (!stalled.containsKey(source)) {
        stalled.put(source, consumer(backlog, source, source.selector(), sources.size(), ALL));
        step.add(new Stall(stalled.get(source)));
      }
    }
    add(step);
  }

  private List<Work> consumers(Backlog backlog, boolean duringFill) {
    List<Work> step = new ArrayList<>();
    Source first = backlog.sources.get(0);
    int limit = chance(20) ? ALL : part(backlog);
    if (backlog.destination.isTopic()) {
      List<Source> sources = new ArrayList<>(someSources(backlog));
      sources.removeAll(stalled.keySet());
      for (int i = duringFill ? pick(0, 1, 3) : 0; i > 0; i--) {
        sources.add(plainSubscriber(backlog));
      }
      for (Source source : sources) {
        int share = Math.min(limit, affordable(backlog, sources.size()));
        step.add(consumer(backlog, source, source.selector(), sources.size(), share));
      }
    } else if (backlog.groups == 0 || !stalled.containsKey(first)) {
      int peers = pick(1, 1, 1, 2, 5);
      for (int i = 0; i < peers; i++) {
        Selector selector = chance(50) ? selector(backlog.kinds) : Selector.NONE;
        step.add(consumer(backlog, first, selector, 1, limit == ALL ? ALL : 1 + limit / peers));
      }
    }
    return step;
  }

  /** Drains each queue and some subscriptions. The other subscriptions may catch up a part. */
  private void drain() {
    List<Work> step = new ArrayList<>();
    List<Source> drained = new ArrayList<>();
    for (Backlog backlog : backlogs) {
      List<Source> sources = someSources(backlog);
      int peers = sources.size() * backlogs.size();
      int complete = Math.max(1, affordable(backlog, 2 * backlogs.size()) / backlog.count);
      for (Source source : sources) {
        int limit = complete-- > 0 ? ALL : affordable(backlog, peers);
        if (limit == ALL) {
          drained.add(source);
        }
        Consume waiting = stalled.remove(source);
        step.add(
            waiting != null
                ? waiting.resumed(limit)
                : consumer(backlog, source, source.selector(), peers, limit));
      }
    }
    stalled.values().forEach(waiting -> step.add(waiting.resumed(waiting.prefetch())));
    add(step);
    add(List.of(new Audit(drained)));
  }

  private Consume consumer(
      Backlog backlog, Source source, Selector selector, int peers, int limit) {
    int stock = !backlog.destination.isTopic() ? 1000 : 100;
    int prefetch = chance(60) ? stock : logUniform(1, 2000);
    prefetch = Math.min(prefetch, affordable(backlog, peers));
    if (!source.durable() && backlog.count > 300) {
      prefetch = Short.MAX_VALUE; // the stock policy discards above 1000 pending messages
    }
    Ack ack = pick(Ack.values());
    int batch = ack == Ack.AUTO ? 1 : pick(logUniform(5, 100), logUniform(50, 2000));
    return new Consume(source, selector, ack, batch, prefetch, limit, chance(20), false);
  }

  /** Returns how many messages each of {@code peers} consumers may receive in one step. */
  private static int affordable(Backlog backlog, int peers) {
    return Math.max(2, Math.min(DELIVERIES, DELIVERED_BYTES / backlog.meanSize()) / peers);
  }

  /** Returns a number of messages that leaves some for later steps. */
  private int part(Backlog backlog) {
    int half = 1 + backlog.count / 2;
    return pick(logUniform(1, half), between(1, half));
  }

  private List<Source> someSources(Backlog backlog) {
    int all = backlog.sources.size();
    return backlog.sources.subList(0, chance(60) ? all : logUniform(1, all));
  }

  private Source plainSubscriber(Backlog backlog) {
    Selector selector = chance(30) ? selector(backlog.kinds) : Selector.NONE;
    return new Source(backlog.destination, plainSubscribers++, false, selector);
  }

  private Selector selector(int kinds) {
    int kind = between(1, kinds);
    return chance(50) ? new Selector(1, kinds) : new Selector(pick(0, kind, kind), kind);
  }

  private void add(List<Work> step) {
    if (!step.isEmpty()) {
      steps.add(List.copyOf(step));
    }
  }

  private boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  private int between(int low, int high) {
    return random.nextInt(low, high + 1);
  }

  private int logUniform(int low, int high) {
    return (int) (low * Math.pow((high + 1.0) / low, random.nextDouble()));
  }

  @SafeVarargs
  private <T> T pick(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
