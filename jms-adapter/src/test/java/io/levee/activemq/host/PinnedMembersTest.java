package io.levee.activemq.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Any release of ActiveMQ can change these members, so the list grows only on purpose. */
final class PinnedMembersTest {

  /** A class literal and a name, or a nested class and a name. */
  private static final Pattern MEMBER =
      Pattern.compile("(\\w+)\\.class,\\s*(?:\"([A-Z]\\w+)\",\\s*)?\"(\\w+)\"");

  private static final String PINNED =
      """
      AbstractJDBCLocker.dataSource
      AbstractJDBCLocker.statements
      AbstractPendingMessageCursor.last
      AbstractStoreCursor.batchList
      AbstractStoreCursor.size
      AbstractSubscription.selectorExpression
      BrokerService.destinationFactory
      BrokerService.isScopeXaTransactionsByUser
      CursorAddSync.messageContext
      MultiKahaDBPersistenceAdapter.destinationMap
      PrefetchSubscription.dispatchLock
      PrefetchSubscription.dispatched
      PrefetchSubscription.pendingLock
      Queue.dispatchPendingList
      Queue.dispatchSelector
      Queue.doPendingCursorAdditions
      Queue.iterate
      Queue.messagesLock
      Queue.moveMessageTo
      Queue.pagedInMessages
      Queue.pagedInMessagesLock
      Queue.pagedInPendingDispatchLock
      Queue.sendLock
      QueueDispatchPendingList.redeliveredWaitingDispatch
      RegionBroker.sequenceGenerator
      SchedulerBroker.scheduledJob
      SecurityContext.getAuthenticatedUserName
      StoreDurableSubscriberCursor.topics
      Topic.iterate
      Topic.sendLock
      TopicRegion.cleanupTask
      TopicRegion.cleanupTimer
      TransactionRecoveryListener.recover
      TransactionStore.prepare
      TransportConnector.server
      XATransaction.isOwnedBy
      XATransaction.setStoredOwner
      """;

  @Test
  void theAdapterNamesOnlyThePinnedMembers() throws IOException {
    Path sources =
        Path.of(System.getProperty("basedir", ""), "src/main/java/io/levee/activemq/host");
    Set<String> named = new TreeSet<>();
    try (Stream<Path> files = Files.list(sources)) {
      for (Path file : files.toList()) {
        MEMBER
            .matcher(Files.readString(file))
            .results()
            .forEach(
                m -> named.add((m.group(2) == null ? m.group(1) : m.group(2)) + "." + m.group(3)));
      }
    }

    assertThat(named).containsExactlyElementsOf(PINNED.lines().toList());
  }
}
