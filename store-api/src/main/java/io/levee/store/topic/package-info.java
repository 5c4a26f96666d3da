/**
 * Log topics: append-only logs inside a store, each similar to one Kafka partition. A message gets
 * a position (1, 2, 3 and so on) and stays for all readers until retention or compaction removes
 * it. Start with {@link io.levee.store.topic.Topics}.
 *
 * <p>There are four ways to consume a topic:
 *
 * <ul>
 *   <li>{@link io.levee.store.topic.Topic#read} reads from any position, and stores none.
 *   <li>{@link io.levee.store.topic.Topic#subscribe} pushes messages to a listener as they arrive.
 *   <li>{@link io.levee.store.StoreTransaction#read} advances a named reader atomically with the
 *       transaction's other writes, so each message takes effect exactly once and in order.
 *   <li>A {@link io.levee.store.topic.ConsumerGroup} shares the messages between workers, with
 *       retries and dead letters.
 * </ul>
 *
 * <p>This example runs a consumer group on an open {@code store}:
 *
 * <pre>{@code
 * Topic signups = store.topics().createIfAbsent("signups", TopicOptions.KEEP_ALL);
 * Topic failed = store.topics().createIfAbsent("signups.failed", TopicOptions.KEEP_ALL);
 * store.collections().declare("users");
 * signups.append(TopicMessage.of(Bytes.utf8("ada@example.com")));
 * signups.append(TopicMessage.of(Bytes.utf8("not an address")));
 *
 * ConsumerGroup group = signups.createGroupIfAbsent("accounts",
 *     GroupOptions.withAckDeadlineMillis(30_000)
 *         .holding(4) // messages in flight
 *         .givingUpAfter(5)
 *         .deadLetteringTo("signups.failed"));
 *
 * try (TopicConsumer consumer = TopicConsumer.start(store, group, 4, (delivery, tx) -> {
 *   Bytes address = delivery.message().message().value();
 *   if (!address.toUtf8().contains("@")) {
 *     return Settlement.REJECT;
 *   }
 *   tx.put("users", address, Bytes.EMPTY);
 *   return Settlement.ACKNOWLEDGE; // commits the put with the acknowledgement
 * })) {
 *   consumer.drain(); // returns when nothing is available; a service would keep running
 * }
 * System.out.println("users: " + store.collections().find("users").orElseThrow().count());
 * System.out.println("dead letters: " + failed.info().count());
 * }</pre>
 *
 * <p>It prints:
 *
 * <pre>
 * users: 1
 * dead letters: 1
 * </pre>
 *
 * <p>After a crash, the dead process's deliveries count as in flight until their deadline, here 30
 * seconds. Until then, {@link io.levee.store.topic.TopicConsumer#drain} can return with messages
 * unprocessed.
 *
 * <p>A log topic is not a JMS topic, which is a {@link io.levee.store.Destination} and keeps a
 * message only until its subscriptions have settled it. This package does not depend on a storage
 * format.
 */
package io.levee.store.topic;
