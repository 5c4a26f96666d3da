package io.levee.faults.clients;

import io.levee.faults.clients.model.Address;
import io.levee.faults.clients.model.Mark;
import io.levee.faults.harness.Run;
import io.levee.faults.history.History;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQQueue;

/** A subscriber that keeps joining and leaving, and deletes what it has used. */
final class Deleter {

  private interface Deletion {
    void run() throws JMSException;
  }

  private static final int ENOUGH_DELETIONS = 24;
  private static final Duration MIN_DURATION = Duration.ofSeconds(3);
  private static final Duration MAX_DURATION = Duration.ofSeconds(8);
  private static final Duration RETRY_LIMIT = MAX_DURATION.plusSeconds(15);
  private static final int RECEIVE_MILLIS = 20;
  private static final int RETRY_MILLIS = 20;

  /** Levee refuses to delete what a prepared branch needs, which the manual lists. */
  private static final String INTENDED_REFUSAL = "XA branch";

  private final int trial;
  private final Run run;
  private final List<Deletion> open = new ArrayList<>();

  Deleter(int trial, Run run) {
    this.trial = trial;
    this.run = run;
  }

  /** Deletes subscribers' queues, durable subscriptions and the scratch queue, in turn. */
  void run(String url, SplittableRandom random) throws JMSException, InterruptedException {
    try (ActiveMQConnection connection =
        (ActiveMQConnection) new ActiveMQConnectionFactory(url).createConnection()) {
      connection.setClientID("deleter");
      connection.start();
      Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
      Topic events = session.createTopic(Address.EVENTS.name());
      long start = System.nanoTime();
      for (int i = 0; goesOn(i, System.nanoTime() - start); i++) {
        String name = "r" + trial + "n" + i;
        if (i % 4 == 2) {
          useAndClose(session.createDurableSubscriber(events, name), random);
          open.add(() -> session.unsubscribe(name));
        } else {
          Address address = i % 4 == 3 ? Address.SCRATCH : Address.subscriberQueue(name);
          ActiveMQQueue queue = new ActiveMQQueue(address.name());
          useAndClose(session.createConsumer(queue), random);
          open.add(() -> connection.destroyDestination(queue));
        }
        deleteOpen(false);
      }

      while (!open.isEmpty()) {
        Thread.sleep(RETRY_MILLIS);
        deleteOpen(System.nanoTime() - start > RETRY_LIMIT.toNanos());
      }
    }
  }

  private static boolean goesOn(int begun, long nanos) {
    return nanos < (begun < ENOUGH_DELETIONS ? MAX_DURATION : MIN_DURATION).toNanos();
  }

  private static void useAndClose(MessageConsumer consumer, SplittableRandom random)
      throws JMSException, InterruptedException {
    try (consumer) {
      consumer.receive(RECEIVE_MILLIS);
    }
    Thread.sleep(random.nextInt(10));
  }

  /** Tries the open deletions. A prepared branch may postpone one, unless this is the last try. */
  private void deleteOpen(boolean last) {
    for (Deletion deletion : List.copyOf(open)) {
      try {
        deletion.run();
        run.tally().add("deletions", "done", 1);
      } catch (JMSException e) {
        String error = History.describe(e);
        if (error.contains(INTENDED_REFUSAL) && !last) {
          run.tally().add("deletions", "retries-for-a-prepared-branch", 1);
          continue;
        }
        Mark.REFUSED.write(run.history(), History.CAMPAIGN, trial, error);
      }
      open.remove(deletion);
    }
  }
}
