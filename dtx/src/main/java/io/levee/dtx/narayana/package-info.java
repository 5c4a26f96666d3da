/**
 * Crash recovery for Levee stores and other resources under a Narayana that the application or its
 * framework runs. The application must:
 *
 * <ol>
 *   <li>install {@link io.levee.dtx.narayana.ResourceNames} before Narayana is first used;
 *   <li>register a {@link io.levee.dtx.narayana.NarayanaRecovery} for each store;
 *   <li>enlist each resource as a {@link io.levee.dtx.narayana.NamedResource}.
 * </ol>
 *
 * <p>Run one recovery scan before any new work. Unregister a store before closing it; a reopened
 * store needs a new {@code XaResourceManager} and a new {@code NarayanaRecovery}. Register each
 * resource for recovery under the name that it is enlisted with. Without a name, Narayana cannot
 * tell a resource that has committed from one that is unreachable, and warns on every scan.
 *
 * <p>This example shows steps 2 and 3 for an open {@code store}. {@code io.levee.narayana.Narayana}
 * stands in for the framework, and does step 1.
 *
 * <pre>{@code
 * import com.arjuna.ats.internal.jta.recovery.arjunacore.XARecoveryModule;
 * import io.levee.dtx.*;
 * import io.levee.dtx.narayana.*;
 * import io.levee.narayana.Narayana;
 * import jakarta.transaction.TransactionManager;
 *
 * Destination orders = Destination.queue("orders");
 * store.declare(orders);
 * XaResourceManager manager = new XaResourceManager(store);
 *
 * try (Narayana framework = Narayana.builder(Path.of("transaction-log"), "node-1").start();
 *     XaSession session = manager.openSession()) {
 *   XARecoveryModule recovery = XARecoveryModule.getRegisteredXARecoveryModule();
 *   NarayanaRecovery helper = new NarayanaRecovery("queues", manager);
 *   recovery.addXAResourceRecoveryHelper(helper);
 *
 *   TransactionManager jta = framework.transactionManager();
 *   jta.begin();
 *   jta.getTransaction().enlistResource(new NamedResource("queues", session.resource()));
 *   session.transaction().enqueue(orders, Message.of(Bytes.EMPTY, Bytes.utf8("3 apples")));
 *   jta.commit();
 *
 *   recovery.removeXAResourceRecoveryHelper(helper); // before the store is closed
 * }
 * System.out.println("orders: " + store.find(orders).orElseThrow().messageCount());
 * }</pre>
 *
 * <p>It prints:
 *
 * <pre>
 * orders: 1
 * </pre>
 *
 * <p>This package needs {@code narayana-jta} and {@code jboss-transaction-spi}, which {@code
 * levee-dtx} does not bring in. {@link io.levee.dtx.narayana.NamedConnectionFactory}, for the
 * clients of a broker, also needs {@code jakarta.jms-api}. {@code io.levee.dtx} works without them.
 */
package io.levee.dtx.narayana;
