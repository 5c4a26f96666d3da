package io.levee.faults.shared;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Measures the send rates of a Levee and a KahaDB broker on one mount. Their rounds alternate, so
 * that other load on the machine affects both. Arguments: the mount, the index, the number of
 * rounds and the number of senders.
 */
final class RateMain {

  private static final Duration ROUND = Duration.ofSeconds(5);

  private final List<BrokerOwner.Sender> senders = new ArrayList<>();
  private final byte[] body = new byte[1024];

  private RateMain(String store, String[] arguments) throws Exception {
    BrokerOwner broker =
        new BrokerOwner(
            store, Path.of(arguments[0], store), BrokerOwner.adapter(store, arguments[1]));
    while (senders.size() < Integer.parseInt(arguments[3])) {
      senders.add(broker.newSender());
    }
    new Random(1).nextBytes(body);
    measure(); // warms up
  }

  public static void main(String[] arguments) {
    try {
      compare(
          new RateMain("levee", arguments),
          new RateMain("kahadb", arguments),
          Integer.parseInt(arguments[2]));
      Runtime.getRuntime().halt(0);
    } catch (Exception e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  private static void compare(RateMain levee, RateMain kahaDb, int rounds) throws Exception {
    double[] ratios = new double[rounds];
    for (int round = 0; round < rounds; round++) {
      boolean leveeFirst = round % 2 == 0;
      double first = (leveeFirst ? levee : kahaDb).measure();
      double second = (leveeFirst ? kahaDb : levee).measure();
      double leveeRate = leveeFirst ? first : second;
      double kahaDbRate = leveeFirst ? second : first;
      ratios[round] = leveeRate / kahaDbRate;
      System.out.printf(
          Locale.ROOT,
          "%sround %d: Levee %.0f, KahaDB %.0f sends/s, ratio %.2f%n",
          Lab.OUTPUT,
          round + 1,
          leveeRate,
          kahaDbRate,
          ratios[round]);
    }
    Arrays.sort(ratios);
    System.out.printf(
        Locale.ROOT,
        "%sLevee / KahaDB: median %.2f, range %.2f to %.2f%n",
        Lab.OUTPUT,
        (ratios[(rounds - 1) / 2] + ratios[rounds / 2]) / 2,
        ratios[0],
        ratios[rounds - 1]);
  }

  /** Returns the sends per second of one round. */
  private double measure() throws Exception {
    long start = System.nanoTime();
    List<Callable<Integer>> tasks = new ArrayList<>();
    for (BrokerOwner.Sender sender : senders) {
      tasks.add(
          () -> {
            int sent = 0;
            for (; System.nanoTime() - start < ROUND.toNanos(); sent++) {
              sender.send(Owner.WORK, body);
            }
            return sent;
          });
    }
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      long sent = 0;
      for (Future<Integer> task : threads.invokeAll(tasks)) {
        sent += task.get();
      }
      return sent * 1e9 / (System.nanoTime() - start);
    } finally {
      threads.shutdown();
    }
  }
}
