/**
 * The beans that configure Levee in an ActiveMQ broker, and their JMX interfaces. All subpackages
 * are internal.
 *
 * <ul>
 *   <li>{@link io.levee.activemq.LeveePersistenceAdapter} is the broker's store. Its page shows the
 *       XML for {@code activemq.xml}.
 *   <li>{@link io.levee.activemq.StoreQuota} limits what some destinations may store.
 *   <li>{@link io.levee.activemq.TopicLogPlugin} keeps the messages of topics for replay.
 *   <li>{@link io.levee.activemq.BrokerSupervisor} runs an embedded broker on a replicated store.
 * </ul>
 *
 * <p>This example runs an embedded broker with its store in the {@code File} named {@code
 * directory}:
 *
 * <pre>{@code
 * import io.levee.activemq.LeveePersistenceAdapter;
 * import org.apache.activemq.broker.BrokerService;
 *
 * LeveePersistenceAdapter levee = new LeveePersistenceAdapter();
 * levee.setDirectory(directory);
 *
 * BrokerService broker = new BrokerService();
 * broker.setDataDirectoryFile(directory);
 * broker.setPersistenceAdapter(levee);
 * broker.setUseJmx(false);
 * broker.start(); // clients in this JVM can now connect to vm://localhost
 * broker.stop(); // closes the store
 * }</pre>
 */
package io.levee.activemq;
