/**
 * The beans that configure Levee in an ActiveMQ broker, and their JMX interfaces. Start with {@link
 * io.levee.activemq.LeveePersistenceAdapter}. All subpackages are internal.
 *
 * <p>The adapter translates between the broker's store contract and Levee's store API. It does not
 * know the key layout.
 */
package io.levee.activemq;
