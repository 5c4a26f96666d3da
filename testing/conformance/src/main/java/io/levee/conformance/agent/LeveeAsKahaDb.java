package io.levee.conformance.agent;

import io.levee.activemq.LeveePersistenceAdapter;
import java.io.File;
import java.io.IOException;
import java.util.Set;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.scheduler.JobSchedulerStore;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.store.TopicMessageStore;
import org.apache.activemq.store.TransactionStore;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.apache.activemq.usage.SystemUsage;

/**
 * Levee for tests that take for granted that a broker's adapter is KahaDB's, mostly to set its
 * journal up. Those settings do nothing; all that a broker asks for goes to Levee, and KahaDB is
 * never started.
 */
final class LeveeAsKahaDb extends KahaDBPersistenceAdapter {

  private final LeveePersistenceAdapter levee;

  LeveeAsKahaDb(LeveePersistenceAdapter levee) {
    this.levee = levee;
  }

  @Override
  public void start() throws Exception {
    levee.start();
  }

  @Override
  public void stop() throws Exception {
    levee.stop();
  }

  @Override
  public boolean isStarted() {
    return levee.isStarted();
  }

  @Override
  public boolean isStopping() {
    return levee.isStopping();
  }

  @Override
  public boolean isStopped() {
    return levee.isStopped();
  }

  @Override
  public void setBrokerService(BrokerService broker) {
    super.setBrokerService(broker);
    levee.setBrokerService(broker);
  }

  @Override
  public void setDirectory(File directory) {
    levee.setDirectory(directory);
  }

  @Override
  public File getDirectory() {
    return levee.getDirectory();
  }

  @Override
  public void setEnableSubscriptionStatistics(boolean enable) {
    levee.setEnableSubscriptionStatistics(enable);
  }

  @Override
  public void deleteAllMessages() throws IOException {
    levee.deleteAllMessages();
  }

  @Override
  public MessageStore createQueueMessageStore(ActiveMQQueue queue) throws IOException {
    return levee.createQueueMessageStore(queue);
  }

  @Override
  public TopicMessageStore createTopicMessageStore(ActiveMQTopic topic) throws IOException {
    return levee.createTopicMessageStore(topic);
  }

  @Override
  public TransactionStore createTransactionStore() throws IOException {
    return levee.createTransactionStore();
  }

  @Override
  public JobSchedulerStore createJobSchedulerStore() throws IOException {
    return levee.createJobSchedulerStore();
  }

  @Override
  public void removeQueueMessageStore(ActiveMQQueue queue) {
    levee.removeQueueMessageStore(queue);
  }

  @Override
  public void removeTopicMessageStore(ActiveMQTopic topic) {
    levee.removeTopicMessageStore(topic);
  }

  @Override
  public Set<ActiveMQDestination> getDestinations() {
    return levee.getDestinations();
  }

  @Override
  public void checkpoint(boolean cleanup) throws IOException {
    levee.checkpoint(cleanup);
  }

  @Override
  public long size() {
    return levee.size();
  }

  @Override
  public long getLastProducerSequenceId(ProducerId id) throws IOException {
    return levee.getLastProducerSequenceId(id);
  }

  @Override
  public long getLastMessageBrokerSequenceId() throws IOException {
    return levee.getLastMessageBrokerSequenceId();
  }

  @Override
  public boolean isPersistNoLocal() {
    return levee.isPersistNoLocal();
  }

  @Override
  public void allowIOResumption() {
    levee.allowIOResumption();
  }

  @Override
  public void setBrokerName(String name) {
    levee.setBrokerName(name);
  }

  @Override
  public void setUsageManager(SystemUsage usage) {
    levee.setUsageManager(usage);
  }

  @Override
  public void beginTransaction(ConnectionContext context) throws IOException {
    levee.beginTransaction(context);
  }

  @Override
  public void commitTransaction(ConnectionContext context) throws IOException {
    levee.commitTransaction(context);
  }

  @Override
  public void rollbackTransaction(ConnectionContext context) throws IOException {
    levee.rollbackTransaction(context);
  }

  @Override
  public String toString() {
    return levee.toString();
  }
}
