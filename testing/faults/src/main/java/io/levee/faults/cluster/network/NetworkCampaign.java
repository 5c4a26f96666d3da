package io.levee.faults.cluster.network;

import io.levee.faults.cluster.ClusterCampaign;
import io.levee.faults.cluster.load.Deliveries;
import io.levee.faults.harness.Run;
import io.levee.system.ClusterBuilder;
import io.levee.system.ClusterFailure;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Setup;
import io.levee.system.TestCluster;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;

/**
 * The group "east" forwards two queues to the group "west". Rounds kill the leaders of both in
 * turn. No confirmed message may be lost.
 */
public final class NetworkCampaign implements ClusterCampaign {

  private static final int MIN_MESSAGES_PER_ROUND = 100;

  private final boolean audited;
  private final boolean singleNodes;

  private NetworkCampaign(boolean audited, boolean singleNodes) {
    this.singleNodes = singleNodes;
    this.audited = audited;
  }

  /** ActiveMQ's defaults, with producers that alternate between queues. Duplicates are counted. */
  public static NetworkCampaign withDefaults() {
    return new NetworkCampaign(false, false);
  }

  /** With {@code auditNetworkProducers} and one queue per producer. A duplicate fails the run. */
  public static NetworkCampaign withAudit() {
    return new NetworkCampaign(true, false);
  }

  /** The short form: each group has one node, which is restarted. */
  NetworkCampaign onSingleNodes() {
    return new NetworkCampaign(audited, true);
  }

  @Override
  public String name() {
    return audited ? "network-audit" : "network";
  }

  @Override
  public int fullRounds() {
    return 10;
  }

  @Override
  public String run(Run run) throws Exception {
    try (TestCluster west = group(run, "west", auditing(audited)).build();
        TestCluster east = group(run, "east", forwardingTo(west.urls())).build();
        BridgeLoad load = new BridgeLoad()) {
      west.launch();
      east.launch();
      load.consumeFrom(west);
      load.produceTo(east, audited);
      SplittableRandom random = new SplittableRandom(run.seed());
      for (int round = 0; round < run.rounds(); round++) {
        TestCluster group = round % 2 == 0 ? east : west;
        group.awaitCaughtUp();
        awaitTraffic(group, load.deliveries(), random);
        TestBroker leader = group.awaitActive();
        leader.kill();
        leader.launch();
        TestBroker successor = group.awaitActive();
        run.out()
            .printf(
                "  %2d killed %s in %s, now %s leads; %d received, %d duplicated%n",
                round,
                leader,
                round % 2 == 0 ? "east" : "west",
                successor,
                load.deliveries().received(),
                load.deliveries().counts().duplicated());
      }
      awaitTraffic(west, load.deliveries(), random);
      load.stopSending();
      return "kills=" + run.rounds() + " " + check(List.of(east, west), load.deliveries());
    }
  }

  private static Setup<BrokerService> auditing(boolean audited) {
    return broker ->
        broker
            .getTransportConnectors()
            .forEach(clients -> clients.setAuditNetworkProducers(audited));
  }

  private static Setup<BrokerService> forwardingTo(String urls) {
    String discovery = urls.contains(",") ? "masterslave" : "static"; // the first needs two URLs
    return broker ->
        broker.addNetworkConnector(discovery + ":(" + urls + ")?useExponentialBackOff=false");
  }

  private ClusterBuilder group(Run run, String name, Setup<BrokerService> bridge) {
    ClusterBuilder group =
        TestCluster.in(run.directory().resolve(name))
            .brokerName(name)
            .with(Setups.DUPLICATES_TO_DEAD_LETTERS)
            .with(bridge);
    return singleNodes ? group.singleNode() : group.adapter("electionTimeoutMillis", 3_000);
  }

  private static void awaitTraffic(
      TestCluster group, Deliveries deliveries, SplittableRandom random)
      throws InterruptedException {
    int target =
        deliveries.received() + MIN_MESSAGES_PER_ROUND + random.nextInt(MIN_MESSAGES_PER_ROUND);
    group.await(target + " messages to cross the bridge", () -> deliveries.received() >= target);
  }

  private String check(List<TestCluster> groups, Deliveries deliveries) throws Exception {
    try {
      groups.get(0).await("the last messages", () -> deliveries.counts().lost() == 0);
    } catch (ClusterFailure e) {
      throw new ClusterFailure(deliveries.counts() + ", such as " + deliveries.someMissing(), e);
    }
    int deadLettered = 0;
    for (TestCluster group : groups) {
      group.verify();
      deadLettered += deadLetters(group);
    }
    String counts = deliveries.counts() + " dead-lettered=" + deadLettered;
    if (audited && deliveries.counts().duplicated() + deadLettered > 0) {
      throw new ClusterFailure("The audit let duplicates through: " + counts);
    }
    return counts;
  }

  private static int deadLetters(TestCluster group) throws JMSException {
    try (Connection connection =
        new ActiveMQConnectionFactory(group.failoverUrl()).createConnection()) {
      connection.start();
      Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
      Enumeration<?> letters =
          session.createBrowser(session.createQueue("ActiveMQ.DLQ")).getEnumeration();
      return Collections.list(letters).size();
    }
  }
}
