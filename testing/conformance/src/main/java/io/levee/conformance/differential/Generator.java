package io.levee.conformance.differential;

import io.levee.conformance.differential.Scenario.AckMode;
import io.levee.conformance.differential.Scenario.ClientSpec;
import io.levee.conformance.differential.Scenario.Setting;
import io.levee.conformance.differential.Step.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Derives a scenario from a seed. Each scenario uses a random subset of the destinations and
 * features, so that its few steps interact.
 */
final class Generator {

  private static final int CLIENTS = 3;
  private static final int STEPS = 50;

  /** Where clients send, and where those messages can be consumed. */
  private record Topology(List<Address> targets, List<Address> sources) {}

  private static final List<Topology> TOPOLOGIES =
      List.of(
          new Topology(List.of(Address.QUEUE_A), List.of(Address.QUEUE_A)),
          new Topology(List.of(Address.TOPIC_A), List.of(Address.TOPIC_A)),
          new Topology(
              List.of(Address.QUEUE_A, Address.QUEUE_B, Address.BOTH_QUEUES),
              List.of(
                  Address.QUEUE_A, Address.QUEUE_B, Address.BOTH_QUEUES, Address.QUEUE_WILDCARD)),
          new Topology(
              List.of(Address.TOPIC_A, Address.TOPIC_B, Address.BOTH_TOPICS),
              List.of(Address.TOPIC_A, Address.TOPIC_B, Address.TOPIC_WILDCARD)),
          new Topology(
              List.of(Address.VIRTUAL_TOPIC),
              List.of(
                  Address.VIRTUAL_A,
                  Address.VIRTUAL_B,
                  Address.VIRTUAL_WILDCARD,
                  Address.VIRTUAL_TOPIC)),
          new Topology(
              List.of(Address.QUEUE_A, Address.QUEUE_AND_TOPIC, Address.FORWARDED),
              List.of(
                  Address.QUEUE_A, Address.TOPIC_A, Address.QUEUE_WILDCARD, Address.DEAD_LETTERS)));

  private final Set<Setting> settings = EnumSet.noneOf(Setting.class);
  private final List<ClientSpec> clients = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  private final Map<Integer, Step> subscriptions = new HashMap<>();
  private final Topology topology;
  private final boolean expiry;
  private final boolean nonPersistent;
  private final boolean administration;
  private long state;
  private int messages;

  private Generator(long seed) {
    state = seed;
    topology = pick(TOPOLOGIES);
    expiry = percent(35);
    nonPersistent = percent(30);
    administration = percent(30);
  }

  static Scenario scenario(long seed) {
    Generator generator = new Generator(seed);
    generator.generate();
    return new Scenario(seed, generator.settings, generator.clients, generator.steps);
  }

  private void generate() {
    for (Setting setting : Setting.values()) {
      if (percent(25)) {
        settings.add(setting);
      }
    }
    for (int client = 0; client < CLIENTS; client++) {
      AckMode mode =
          pick(percent(35) ? List.of(AckMode.TRANSACTED, AckMode.XA) : List.of(AckMode.values()));
      clients.add(new ClientSpec(mode, percent(60), percent(25), percent(15)));
      if (percent(70)) {
        steps.add(subscribe(client));
      }
    }
    while (steps.size() < STEPS) {
      addStep(below(CLIENTS));
    }
    if (percent(50)) {
      steps.add(new Step.Restart());
    }
    steps.add(new Step.Drain());
    if (percent(10)) {
      addLargeBatch();
    }
  }

  /** More than 2 MiB. In a transaction, Levee writes these bodies ahead of the commit. */
  private void addLargeBatch() {
    int client =
        IntStream.range(0, CLIENTS)
            .boxed()
            .max(Comparator.comparing(i -> clients.get(i).mode()))
            .orElseThrow();
    List<Payload> batch = new ArrayList<>();
    for (int size : List.of(3_000, 900_000, 900_000, 10, 900_000, 3_000, 9_000)) {
      batch.add(new Payload(++messages, 4, size, true));
    }
    steps.add(below(STEPS), new Step.Send(client, target(), batch));
  }

  private void addStep(int client) {
    int choice = below(100);
    if (choice < 52) {
      steps.add(
          choice < 24
              ? new Step.Send(client, target(), payloads(6))
              : new Step.Receive(client, 1 + below(6)));
      if (percent(55)) {
        steps.add(complete(client));
      }
    } else if (choice < 58) {
      steps.add(complete(client));
    } else if (choice < 65) {
      steps.add(subscribe(client));
    } else if (choice < 68) {
      steps.add(new Step.CloseConsumer(client, percent(25)));
    } else if (choice < 72) {
      steps.add(new Step.Resolve(percent(50), choice < 71));
    } else if (choice < 75) {
      steps.add(new Step.Browse(queue(), selector()));
    } else if (choice < 86) {
      steps.add(disruption(client));
    } else if (choice < 87) {
      steps.add(new Burst(1 + below(3), 15, pick(List.of(50, 5_000)), percent(50)));
    } else if (choice < 93) {
      if (expiry) {
        steps.add(
            percent(35)
                ? new Step.ExpirySweep()
                : new Step.SendExpiring(client, target(), payloads(3), percent(70)));
      }
    } else if (choice < 97) {
      if (settings.contains(Setting.SCHEDULER)) {
        steps.add(schedule());
      }
    } else if (administration) {
      steps.add(
          pick(
              List.of(
                  new Step.Purge(queue()),
                  new Step.Move(queue(), Address.QUEUE_B, selector()),
                  new Step.Delete(source(address -> !address.isMultiple())))));
    }
  }

  private Step disruption(int client) {
    if (clients.get(client).failover() && percent(30)) {
      Step request = percent(50) ? complete(client) : new Step.Send(client, target(), payloads(1));
      return new Step.LoseReply(client, request, percent(30));
    }
    return pick(List.of(new Step.Reopen(client), new Step.Disconnect(client), new Step.Restart()));
  }

  private Step schedule() {
    if (percent(30)) {
      return new Step.ScheduleTomorrow(target(), payloads(2));
    }
    // How the repetitions of several jobs interleave depends on the clock.
    int repeat = percent(30) ? 2 : 0;
    return new Step.Schedule(
        target(), payloads(repeat == 0 ? 3 : 1), repeat, percent(40), percent(25));
  }

  private Step complete(int client) {
    return new Step.Complete(client, pick(List.of(Outcome.values())));
  }

  private Step subscribe(int client) {
    if (!subscriptions.containsKey(client) || percent(50)) {
      // A pull from several queues, and a handover between two such consumers, go in hash order.
      Address from = source(address -> client == 0 || address.isTopic() || !address.isMultiple());
      int prefetch = pick(from.isMultiple() ? List.of(1, 4, 500) : List.of(0, 1, 4, 500));
      if (from == Address.TOPIC_WILDCARD) {
        prefetch = 500;
      }
      subscriptions.put(
          client,
          new Step.Subscribe(client, from, selector(), prefetch, from.isTopic() && percent(85)));
    }
    return subscriptions.get(client);
  }

  private List<Payload> payloads(int most) {
    List<Payload> payloads = new ArrayList<>();
    for (int count = 1 + below(most); count > 0; count--) {
      // Levee stores a body inline, in a separate record, or in a file, depending on its size.
      int size =
          below(200) == 0
              ? 1_100_000
              : pick(percent(15) ? List.of(0, 4_096, 9_000, 70_000) : List.of(10, 300));
      payloads.add(
          new Payload(
              ++messages, percent(50) ? 4 : below(10), size, !(nonPersistent && percent(30))));
    }
    return payloads;
  }

  private String selector() {
    return percent(70) ? "" : pick(List.of("n % 2 = 0", "n % 3 > 0", "JMSPriority >= 4"));
  }

  private Address target() {
    return pick(topology.targets());
  }

  private Address queue() {
    return source(address -> !address.isTopic() && !address.isMultiple());
  }

  private Address source(Predicate<Address> suitable) {
    List<Address> sources = topology.sources().stream().filter(suitable).toList();
    return sources.isEmpty() ? Address.DEAD_LETTERS : pick(sources);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(below(choices.size()));
  }

  private boolean percent(int chance) {
    return below(100) < chance;
  }

  /** SplitMix64, so that a seed means the same scenario on every JDK. */
  private int below(int bound) {
    state += 0x9E3779B97F4A7C15L;
    long mixed = (state ^ (state >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return Math.floorMod(mixed ^ (mixed >>> 31), bound);
  }
}
