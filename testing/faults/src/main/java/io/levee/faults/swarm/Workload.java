package io.levee.faults.swarm;

import io.levee.faults.swarm.Transaction.Receive;
import io.levee.faults.swarm.Transaction.Send;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Plans transactions. Consumers keep up with the fast queues and fall behind on the slow ones, so
 * most segments end up with a few live messages among many dead ones.
 */
final class Workload {

  private static final String FAST = "fast-";
  private static final String SLOW = "slow-";
  private static final int MAX_RECEIVES = 12;

  /** Every workload has this one. */
  static final String FAST_QUEUE = FAST + 0;

  private final SplittableRandom random;
  private final int fastQueues;
  private final int slowQueues;
  private final int slowPercent;
  private final int tinyPercent;
  private final int largePercent;
  private final int maxSkip;
  private final int bufferedPercent;
  private int nextId;

  Workload(SplittableRandom random, int bufferedPercent) {
    this.bufferedPercent = bufferedPercent;
    this.random = random;
    this.fastQueues = random.nextInt(1, 4);
    this.slowQueues = random.nextInt(8) == 0 ? 12 : random.nextInt(1, 4);
    this.slowPercent = random.nextInt(5, 25);
    this.tinyPercent = random.nextInt(5, 50);
    this.largePercent = random.nextInt(5, 25);
    this.maxSkip = random.nextBoolean() ? 0 : 10;
  }

  /** Plans transactions that consume no more than {@code backlog}, in case all sends fail. */
  List<Transaction> mixed(int count, Map<String, Integer> backlog) {
    Map<String, Integer> left = new TreeMap<>(backlog);
    List<Transaction> transactions = new ArrayList<>();
    while (transactions.size() < count) {
      List<Send> sends = new ArrayList<>();
      for (int i = random.nextInt(1, 8); i > 0; i--) {
        boolean slow = random.nextInt(100) < slowPercent;
        sends.add(send(slow ? slowQueue() : fastQueue(), size()));
      }
      List<Receive> receives = new ArrayList<>();
      for (Map.Entry<String, Integer> queue : left.entrySet()) {
        boolean fast = queue.getKey().startsWith(FAST);
        int wanted =
            fast ? random.nextInt(MAX_RECEIVES) : random.nextInt(8 * slowQueues) == 0 ? 1 : 0;
        int taken = Math.min(wanted, queue.getValue());
        if (taken > 0) {
          receives.add(new Receive(queue.getKey(), taken, random.nextInt(maxSkip + 1)));
          queue.setValue(queue.getValue() - taken);
        }
      }
      boolean buffered = bufferedPercent > 0 && random.nextInt(100) < bufferedPercent;
      transactions.add(new Transaction(sends, receives, buffered));
    }
    return transactions;
  }

  /** Plans a send of one message to {@code queue}, among {@code neighbours} for a fast queue. */
  Transaction among(String queue, int size, int neighbours) {
    List<Send> sends = new ArrayList<>(List.of(send(queue, size)));
    for (int i = 0; i < neighbours; i++) {
      sends.add(send(FAST_QUEUE, size));
    }
    return new Transaction(sends, List.of());
  }

  /** Plans transactions that consume {@code backlog} at full speed. */
  static List<Transaction> drain(Map<String, Integer> backlog) {
    List<Transaction> transactions = new ArrayList<>();
    backlog.forEach(
        (queue, count) -> {
          for (int left = count; left > 0; left -= MAX_RECEIVES) {
            transactions.add(receive(queue, Math.min(left, MAX_RECEIVES)));
          }
        });
    return transactions;
  }

  static Transaction receive(String queue, int count) {
    return new Transaction(List.of(), List.of(new Receive(queue, count, 0)));
  }

  String slowQueue() {
    return SLOW + random.nextInt(slowQueues);
  }

  private String fastQueue() {
    return FAST + random.nextInt(fastQueues);
  }

  private Send send(String queue, int size) {
    return new Send(queue, nextId++, size);
  }

  private int size() {
    int draw = random.nextInt(100);
    if (draw < tinyPercent) {
      return random.nextInt(200);
    }
    if (draw < 100 - largePercent) {
      return random.nextInt(200, 4_000);
    }
    return random.nextInt(4_000, random.nextInt(5) == 0 ? 70_000 : 20_000);
  }
}
