/**
 * Micrometer meters for a store, {@link io.levee.micrometer.StoreMeters}, for its queues, {@link
 * io.levee.micrometer.QueueMeters}, and for a node of a replicated store, {@link
 * io.levee.micrometer.ReplicaMeters}. A broker also has {@link
 * io.levee.micrometer.FlowControlMeters}, {@link io.levee.micrometer.QuotaMeters} and {@link
 * io.levee.micrometer.ArchiveMeters}. This example binds an open {@code store} to a registry:
 *
 * <pre>{@code
 * import io.levee.micrometer.StoreMeters;
 * import io.micrometer.core.instrument.MeterRegistry;
 * import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
 *
 * MeterRegistry registry = new SimpleMeterRegistry();
 * new StoreMeters(store).bindTo(registry);
 *
 * Destination orders = Destination.queue("orders");
 * store.declare(orders);
 * StoreTransaction send = store.begin();
 * send.enqueue(orders, Message.of(Bytes.EMPTY, Bytes.utf8("3 apples")));
 * send.commit();
 *
 * System.out.println(
 *     registry.get("levee.messages").tag("direction", "in").functionCounter().count());
 * }</pre>
 *
 * <p>It prints:
 *
 * <pre>
 * 1.0
 * </pre>
 *
 * <p>This package uses only the public APIs of the store and of Micrometer, and the store does not
 * depend on it.
 */
package io.levee.micrometer;
