package io.levee.activemq.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.AdapterInternals;
import io.levee.activemq.destination.TopicStoreAdapter;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.Editor;
import io.levee.leveldb.edit.Operation;
import io.levee.leveldb.edit.Subject;
import io.levee.store.Destination;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.SubscriptionInfo;
import io.levee.system.TestBroker;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class TopicEditorTest {

  @Test
  void aFailureBetweenTwoSubscriptionsStillCountsTheMessage(@TempDir Path root) throws Exception {
    ActiveMQTopic name = new ActiveMQTopic("events");
    try (TestBroker broker = TestBroker.levee(root).start()) {
      Session session = broker.connect("jms.clientID=app").createSession();
      session.createDurableSubscriber(name, "a").close();
      session.createDurableSubscriber(name, "b").close();
      session.createProducer(name).send(session.createTextMessage("event"));
      TopicStoreAdapter store = AdapterInternals.handle(broker.adapter()).opened().topic(name);
      Destination events = store.storeDestination();
      Topic topic = (Topic) BrokerEditor.region(broker.service().getRegionBroker(), events);
      Position at =
          store.read(open -> open.browse(events, PageRequest.first(1))).items().get(0).position();
      Operation delete =
          Operation.of(Operation.Action.DELETE, new Subject.Stored(events, at, Optional.empty()));
      AtomicInteger commits = new AtomicInteger();
      Editor.Client failing =
          () -> {
            if (commits.incrementAndGet() == 2) {
              throw new IOException("Interrupted.");
            }
          };

      TopicEditor editor = new TopicEditor(broker.service().getBroker(), topic, store, failing);
      Edit first = new Edit(delete);
      assertThatThrownBy(() -> editor.apply(List.of(first))).hasMessage("Interrupted.");
      List<SubscriptionInfo> between = store.read(open -> open.subscriptions().list(events));
      Edit second = new Edit(delete);
      editor.apply(List.of(second));
      List<SubscriptionInfo> after = store.read(open -> open.subscriptions().list(events));

      assertThat(between).map(SubscriptionInfo::pendingCount).containsExactlyInAnyOrder(0L, 1L);
      assertThat(first.changed()).isOne();
      assertThat(after).map(SubscriptionInfo::pendingCount).containsExactly(0L, 0L);
      assertThat(second.changed()).isOne();
    }
  }
}
