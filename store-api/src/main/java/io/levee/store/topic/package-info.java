/**
 * The API for log topics: append-only logs with consecutive positions, retention, consumer groups,
 * and named readers whose position commits atomically with the effects of what they read. Start
 * with {@link io.levee.store.topic.Topics}.
 *
 * <p>A log topic is not a JMS topic, which is a {@link io.levee.store.Destination} and keeps a
 * message only until its subscriptions have settled it. This package does not depend on a storage
 * format.
 */
package io.levee.store.topic;
