package io.levee.activemq.transaction;

import static io.levee.activemq.AdapterInternals.handle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.Branches;
import io.levee.activemq.FaultCase;
import io.levee.activemq.StartedAdapter;
import io.levee.activemq.admin.BranchControl;
import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.schema.BranchParts;
import io.levee.activemq.schema.BrokerCollections;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.Bytes;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import jakarta.jms.XAConnection;
import java.util.List;
import java.util.function.Function;
import javax.management.openmbean.CompositeData;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.command.ActiveMQDestination;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Wherever a transaction in parts is interrupted, the next start leaves all of it or nothing. */
@Timeout(120)
final class BranchPartsTest extends FaultCase {

  private static final Xid XID = Branches.xid(1);
  private static final BranchId OWNER =
      new BranchId(
          XID.getFormatId(),
          Bytes.copyOf(XID.getGlobalTransactionId()),
          Bytes.copyOf(XID.getBranchQualifier()));

  private MessageStore store;
  private StoreTransaction decision;

  /** One part consumes "text 1", and two send "text 2" and "text 3". */
  @BeforeEach
  void prepareParts() throws Exception {
    start();
    store = handle(adapter).call(Function.identity());
    DestinationStore queue = handle(adapter).opened().queue(QUEUE);
    StartedAdapter.sendAll(queue, 1, 1);
    BranchParts parts = BranchParts.of(store, OWNER);
    decision = parts.begin();
    StoreTransaction consuming = store.begin();
    consuming.acknowledge(queue.locate(StartedAdapter.id(1)).orElseThrow());
    assertThat(parts.add(consuming)).isTrue();
    for (int number = 2; number <= 3; number++) {
      StoreTransaction sending = store.begin();
      sending.enqueue(
          queue.storeDestination(), queue.toStored(StartedAdapter.message(QUEUE, number)));
      assertThat(parts.add(sending)).isTrue();
    }
  }

  /** The broker starts a configured queue before it recovers transactions. */
  private void stopAndConfigureQueue() throws Exception {
    stop();
    broker.setDestinations(new ActiveMQDestination[] {QUEUE});
  }

  private BranchId part(int number) {
    return store.dtx().list(0, 10).items().get(number - 1).id();
  }

  private void assertOutcome(boolean committed) throws Exception {
    assertThat(drain()).isEqualTo(committed ? List.of("text 2", "text 3") : List.of("text 1"));
    assertThat(handle(adapter).<List<BranchInfo>>call(open -> open.dtx().list(0, 10).items()))
        .noneMatch(branch -> BranchParts.isPart(branch.id()));
    MessageStore open = handle(adapter).call(Function.identity());
    assertThat(open.collections().find(BrokerCollections.PARTS).orElseThrow().count()).isZero();
  }

  @Test
  void withoutTheMarkerThePartsRollBack() throws Exception {
    stopAndConfigureQueue();
    adapter.setInDoubtAtStart("commit"); // does not apply: no transaction manager knows them
    start();
    assertOutcome(false);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2, 3})
  void withTheMarkerTheRemainingPartsCommit(int committedParts) throws Exception {
    decision.commit();
    store.dtx().list(0, 10).items().stream()
        .limit(committedParts)
        .forEach(part -> store.dtx().commit(part.id()));
    stopAndConfigureQueue();
    start();
    assertOutcome(true);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void thePartsFollowTheTransactionManager(boolean commit) throws Exception {
    store.dtx().prepare(OWNER, decision);
    stopAndConfigureQueue();
    start();
    try (XAConnection manager = new ActiveMQXAConnectionFactory(address()).createXAConnection()) {
      XAResource resource = manager.createXASession().getXAResource();
      assertThat(resource.recover(XAResource.TMSTARTRSCAN)).hasSize(1);
      assertThat(adapter.createQueueMessageStore(QUEUE).getMessageCount()).isZero();
      if (commit) {
        resource.commit(XID, false);
      } else {
        resource.rollback(XID);
      }
    }
    assertOutcome(commit);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void thePartsFollowAHeuristicOutcome(boolean commit) throws Exception {
    store.dtx().prepare(OWNER, decision);
    stopAndConfigureQueue();
    adapter.setInDoubtAtStart(commit ? "commit" : "rollback");
    start();
    assertOutcome(commit);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void thePartsAreFinishedWhenAFailedStoreIsReopened(boolean committed) throws Exception {
    broker.getDestination(QUEUE);
    if (committed) {
      decision.commit();
    }
    store.close();

    adapter.allowIOResumption();
    adapter.checkpoint(true);

    assertThat(handle(adapter).<List<BranchInfo>>call(open -> open.dtx().list(0, 10).items()))
        .isEmpty();
    assertThat(adapter.createQueueMessageStore(QUEUE).getMessageCount())
        .isEqualTo(committed ? 2 : 1);
  }

  @Test
  void anOwnerThatHasLostAPartCanOnlyRollBack() throws Exception {
    store.dtx().prepare(OWNER, decision);
    store.dtx().rollback(part(2));
    stopAndConfigureQueue();
    adapter.setInDoubtAtStart("commit");
    start();
    try (XAConnection manager = new ActiveMQXAConnectionFactory(address()).createXAConnection()) {
      XAResource resource = manager.createXASession().getXAResource();
      assertThatThrownBy(() -> resource.commit(XID, false))
          .hasMessageContaining("its part 2 is lost");
      resource.rollback(XID);
    }
    assertOutcome(false);
  }

  @Test
  void anOperatorSeesThePartsAndCannotResolveOne() throws Exception {
    store.dtx().prepare(OWNER, decision);
    BranchControl control = new BranchControl(broker, handle(adapter));

    CompositeData second = control.list(0, 10).get(new Object[] {2L});
    assertThat(second.getAll(new String[] {"part", "owner"})).containsExactly(2, OWNER.toString());
    assertThat(control.show(OWNER.toString()))
        .anyMatch(line -> line.endsWith("plus 3 parts"))
        .filteredOn(line -> line.contains("ENQUEUE queue://orders"))
        .hasSize(2);
    assertThatThrownBy(() -> control.commit(part(2).toString()))
        .hasMessageContaining("is part 2 of branch " + OWNER);
  }

  @Test
  void aTransactionManagerIsNotToldOfAForcedPart() throws Exception {
    store.dtx().forceRollback(part(3));
    try (XAConnection manager = new ActiveMQXAConnectionFactory(address()).createXAConnection()) {
      assertThat(manager.createXASession().getXAResource().recover(XAResource.TMSTARTRSCAN))
          .isEmpty();
    }
  }
}
