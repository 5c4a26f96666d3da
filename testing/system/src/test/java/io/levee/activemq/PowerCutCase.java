package io.levee.activemq;

import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.Tasks;
import io.levee.activemq.access.StoreGate;
import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.command.ActiveMQDestination;
import org.junit.jupiter.api.AfterEach;

/** A broker with TCP clients on a simulated disk, which can stall in a sync, fill or lose power. */
public abstract class PowerCutCase extends FaultCase {

  private static final StoreOptions OPTIONS = StoreOptions.DEFAULT.withDiskReserveBytes(1 << 20);

  private final MemoryDisk disk = new MemoryDisk();
  private final PolicyMap policies = new PolicyMap();
  private volatile CompletableFuture<Void> syncAllowed = CompletableFuture.completedFuture(null);
  private final List<byte[]> batches = new CopyOnWriteArrayList<>();
  private volatile boolean recording;
  private volatile boolean full;
  private boolean powerWasCut;
  private StoreGate gate;

  private final class SimulatedDisk extends ForwardingEngine {
    SimulatedDisk() {
      super(MemoryEngine.open(disk));
    }

    @Override
    public void write(Batch batch, Durability durability) {
      if (durability == Durability.SYNC) {
        syncAllowed.join();
      }
      super.write(batch, durability);
      if (recording) {
        batches.add(batch.toBytes());
      }
    }

    @Override
    public long usableDiskBytes() {
      return full && isCommitting() ? 0 : Long.MAX_VALUE;
    }

    /** Only a commit finds the disk full, so flow control does not stop the send before it. */
    private boolean isCommitting() {
      return StackWalker.getInstance()
          .walk(
              frames -> frames.anyMatch(frame -> frame.getClassName().endsWith(".CommitPlanner")));
    }
  }

  /** The policy of {@code destination}, to be set up before the start. */
  public final PolicyEntry policy(ActiveMQDestination destination) {
    PolicyEntry policy = new PolicyEntry();
    policies.put(destination, policy);
    return policy;
  }

  /** Starts the broker, and replaces its empty store with one on the simulated disk. */
  public final void startOnSimulatedDisk() throws Exception {
    broker.setDestinationPolicy(policies);
    start();
    gate = AdapterInternals.handle(adapter).gate();
    gate.run(MessageStore::close);
    gate.resume(() -> LevelDbMessageStore.open(new SimulatedDisk(), OPTIONS));
  }

  /** Call before the start, to keep every write for {@link #afterEachWrite}. */
  public final void recordWrites() {
    recording = true;
  }

  public final int writes() {
    return batches.size();
  }

  /** Opens what a crash would leave after {@code first} writes, and after each later one. */
  public final void afterEachWrite(int first, Consumer<MessageStore> check) {
    for (int count = first; count <= writes(); count++) {
      Engine crashed = MemoryEngine.open();
      for (int i = 0; i < count; i++) {
        crashed.write(Batch.fromBytes(batches.get(i)), Durability.SYNC);
      }
      try (MessageStore store = LevelDbMessageStore.open(crashed, OPTIONS)) {
        check.accept(store);
      }
    }
  }

  public final long syncs() {
    return gate.metrics().orElseThrow().syncs().count();
  }

  public final void stallSyncs() {
    syncAllowed = new CompletableFuture<>();
  }

  public final void awaitStalledSync() {
    until(() -> syncAllowed.getNumberOfDependents() > 0);
  }

  /** Waits until so many broker threads wait for a commit that they have submitted. */
  public final void awaitSendersBlocked(int count) {
    awaitStalledSync();
    until(() ->
        Thread.getAllStackTraces().entrySet().stream()
                .filter(thread -> thread.getKey().getName().startsWith("ActiveMQ Transport"))
                .filter(thread -> thread.getKey().getState().name().endsWith("WAITING"))
                .filter(thread -> isInStore(thread.getValue()))
                .count()
            == count);
  }

  private static boolean isInStore(StackTraceElement[] stack) {
    return Arrays.stream(stack)
        .anyMatch(frame ->
            frame.getClassName().startsWith("io.levee.leveldb.")
                || frame.getClassName().endsWith(".DispatchOrder$Send")
                || frame.getClassName().endsWith(".PendingSend"));
  }

  public final void resumeSyncs() {
    syncAllowed.complete(null);
  }

  public final void setDiskFull(boolean isFull) {
    full = isFull;
  }

  /** Loses what is not synced, and returns the number of surviving messages by destination name. */
  public final Map<String, Long> cutPower() {
    disk.cutPower();
    powerWasCut = true;
    Map<String, Long> counts = new HashMap<>();
    try (MessageStore store = LevelDbMessageStore.open(MemoryEngine.open(disk), OPTIONS)) {
      store.destinations().stream()
          .filter(info -> info.messageCount() > 0)
          .forEach(info -> counts.put(info.destination().name(), info.messageCount()));
    }
    return counts;
  }

  public static Future<Void> inBackground(Session session, Work work) {
    return Tasks.inBackground(() -> work.on(session));
  }

  @AfterEach
  final void disconnectFromTheSimulatedDisk() throws JMSException {
    resumeSyncs();
    for (Connection connection : connections) {
      try {
        connection.close();
      } catch (JMSException e) {
        if (!powerWasCut) { // after a cut, recording a late dispatch stops the broker
          throw e;
        }
      }
    }
    connections.clear();
    if (powerWasCut) {
      try {
        gate.close();
      } catch (StoreException lastSync) {
        assertThat(lastSync.code()).isEqualTo(StoreException.Code.STORE_FAILED);
      }
    }
  }
}
