package io.levee.activemq.xa;

import static io.levee.activemq.AdapterInternals.handle;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.FaultCase;
import io.levee.activemq.StartedAdapter;
import io.levee.activemq.XaBrokerCase;
import io.levee.activemq.destination.DestinationStore;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.Bytes;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import jakarta.jms.XAConnection;
import java.util.List;
import java.util.function.Function;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Wherever a transaction in parts is interrupted, the next start leaves all of it or nothing. */
@Timeout(120)
final class BranchPartsTest extends FaultCase {

  private static final Xid XID = XaBrokerCase.xid(1);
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
    store = handle(adapter).ask(Function.identity());
    DestinationStore queue = handle(adapter).opened().queue(QUEUE);
    StartedAdapter.sendAll(queue, 1, 1);
    BranchParts parts = BranchParts.of(store, OWNER);
    decision = parts.begin();
    StoreTransaction consuming = store.begin();
    consuming.acknowledge(queue.locate(StartedAdapter.id(1)).orElseThrow());
    assertThat(parts.add(consuming)).isTrue();
    for (int number = 2; number <= 3; number++) {
      StoreTransaction sending = store.begin();
      sending.enqueue(queue.place(), queue.toStored(StartedAdapter.message(QUEUE, number)));
      assertThat(parts.add(sending)).isTrue();
    }
  }

  private void assertOutcome(boolean committed) throws Exception {
    assertThat(drainStored())
        .isEqualTo(committed ? List.of("text 2", "text 3") : List.of("text 1"));
    assertThat(handle(adapter).<List<BranchInfo>>ask(open -> open.dtx().list(0, 10).items()))
        .noneMatch(branch -> BranchParts.isPart(branch.id()));
  }

  @Test
  void withoutTheMarkerThePartsRollBack() throws Exception {
    stop();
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
    stop();
    start();
    assertOutcome(true);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void thePartsFollowTheTransactionManager(boolean commit) throws Exception {
    store.dtx().prepare(OWNER, decision);
    stop();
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
    stop();
    adapter.setInDoubtAtStart(commit ? "commit" : "rollback");
    start();
    assertOutcome(commit);
  }
}
