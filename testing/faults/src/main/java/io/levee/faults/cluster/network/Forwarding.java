package io.levee.faults.cluster.network;

import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.load.QueueClients;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Finding;
import io.levee.faults.history.Item;
import io.levee.faults.history.Rule;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.command.ActiveMQMessage;

/**
 * Producers on one side of a {@link Bridge}, and a consumer for each queue on the other. Without
 * the audit, each producer alternates between the queues, and duplicates are only counted. With it,
 * each producer has one queue, and a duplicate is a finding.
 */
public final class Forwarding extends QueueClients {
  private static final List<String> QUEUES = List.of("orders", "invoices");
  private static final int PRODUCERS = 8;

  /** Keeps the backlog short, so that consumers have often taken a message that is resent. */
  private static final int MAX_BACKLOG = 50;

  private final Run run;
  private final Bridge bridge;

  /** A broker stamps a message when it arrives, so a second stamp shows a second stored copy. */
  private final Map<Item, Set<Long>> stamps = new ConcurrentHashMap<>();

  public Forwarding(Run run, Bridge bridge) {
    super(run.history(), 1_024);
    this.run = run;
    this.bridge = bridge;
  }

  @Override
  public void start() throws Exception {
    run.watch(this::requireNoError);
    for (String queue : QUEUES) {
      if (!bridge.audited) {
        history.declare(queue, Rule.AT_LEAST_ONCE);
      }
      startReceiver(bridge.west.url() + UNFILTERED, queue, Gate.OPEN);
    }
    for (int number = 0; number < PRODUCERS; number++) {
      List<String> queues = bridge.audited ? List.of(QUEUES.get(number % QUEUES.size())) : QUEUES;
      startSender(bridge.east.url(), queues, 0, this::hasShortBacklog);
    }
  }

  private boolean hasShortBacklog() throws InterruptedException {
    boolean isShort = sendCommits() - stamps.size() <= MAX_BACKLOG;
    Thread.sleep(isShort ? 0 : 10);
    return isShort;
  }

  @Override
  protected Item read(String source, Message message) throws JMSException {
    Item item = super.read(source, message);
    stamps
        .computeIfAbsent(item, first -> ConcurrentHashMap.newKeySet())
        .add(((ActiveMQMessage) message).getBrokerInTime());
    return item;
  }

  void awaitTraffic(int messages) throws Exception {
    int goal = stamps.size() + messages;
    run.await(goal + " messages to cross the bridge", () -> stamps.size() >= goal);
  }

  @Override
  public void finish() throws Exception {
    awaitTraffic(100);
    stopSenders();
    long sent = history.operations().stream().mapToLong(each -> each.sends().size()).sum();
    if (!run.reaches(Run.LIMIT, () -> stamps.size() >= sent)) {
      history.report(Finding.STALLED, stamps.size() + " of " + sent + " messages have arrived");
    }
    stopReceivers();
    List<Item> dead = new ArrayList<>();
    // East first, because a consumer in the west would draw its dead letters across the bridge.
    for (Brokers group : List.of(bridge.east, bridge.west)) {
      group.verify();
      dead.addAll(drain(group.cluster(), DEAD_LETTERS));
    }
    for (String queue : QUEUES) {
      history.consumed("drain", drain(bridge.west.cluster(), queue));
    }
    List<Item> doubled =
        stamps.keySet().stream().filter(item -> stamps.get(item).size() > 1).toList();
    run.tally().add("messages", "stored-twice", doubled.size());
    run.tally().add("messages", "dead-lettered", dead.size());
    if (bridge.audited) {
      history.report(Finding.DOUBLED, "stored twice in spite of the audit", doubled);
      history.report(Finding.DEAD_LETTERED, "duplicates in spite of the audit", dead);
    }
  }
}
