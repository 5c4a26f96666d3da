package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;

/** What clients of one protocol sent and took, as far as the broker has confirmed it. */
final class Traffic {

  private static final int SILENCES = 60;

  private final String protocol;
  private final Queue<String> sent = new ConcurrentLinkedQueue<>();
  private final Queue<String> taken = new ConcurrentLinkedQueue<>();
  private final List<Thread> workers = new ArrayList<>();

  Traffic(String protocol) {
    this.protocol = protocol;
  }

  /** Starts work that goes on until the broker is gone. */
  private void start(Callable<Void> work) {
    // The task keeps the exception. What was not confirmed may or may not have happened.
    workers.add(Thread.ofPlatform().name(protocol).daemon().start(new FutureTask<>(work)));
  }

  /** Sends until the broker is gone. */
  void sending(Client client) {
    start(() -> {
      for (int number = 0; ; number++) {
        String text = protocol + " " + number;
        client.send(text);
        sent.add(text);
      }
    });
  }

  /** Takes until the broker is gone. */
  void taking(Client client) {
    start(() -> {
      while (true) {
        String text = client.take();
        if (text != null) {
          taken.add(text);
        }
      }
    });
  }

  boolean hasSent(int count) {
    return sent.size() >= count;
  }

  boolean hasTaken() {
    return !taken.isEmpty();
  }

  void awaitEnd() throws InterruptedException {
    for (Thread worker : workers) {
      worker.join();
    }
  }

  /**
   * Takes what is left, and compares. One send and one receipt were on their way when the broker
   * was killed; either may have happened.
   */
  void settle(Client client) throws Exception {
    int unsure = hasTaken() ? 1 : 0;
    List<String> all = new ArrayList<>(taken);
    Set<String> missing = new HashSet<>(sent);
    missing.removeAll(taken);
    for (int silences = 0; silences < SILENCES; ) {
      String text = client.take();
      if (text != null) {
        all.add(text);
        missing.remove(text);
      } else if (missing.size() <= unsure) {
        break;
      } else {
        silences++; // a busy machine may just be slow
      }
    }
    client.close();
    assertThat(all).as(protocol).doesNotHaveDuplicates();
    assertThat(missing).as("lost over " + protocol).hasSizeLessThanOrEqualTo(unsure);
    assertThat(all.size()).as("all over " + protocol).isLessThanOrEqualTo(sent.size() + 1);
  }
}
