package io.levee.testkit.contract.logtopic;

import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.TopicPage;
import io.levee.testkit.contract.StoreContractCase;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** What tests of topics that keep their messages start from, and their words. */
public abstract class LogContractCase extends StoreContractCase {

  public static final String EVENTS = "events";
  public static final String BILLING = "billing";

  public Topic events;

  @BeforeEach
  void createEvents() {
    events = store.topics().create(EVENTS, TopicOptions.KEEP_ALL);
  }

  /** The handle of the topic that is there now. */
  public void reopenWithEvents() {
    reopen();
    events = store.topics().get(EVENTS);
  }

  public static TopicMessage event(String value) {
    return TopicMessage.of(Bytes.utf8(value));
  }

  static List<TopicMessage> events(String... values) {
    return Arrays.stream(values).map(LogContractCase::event).toList();
  }

  public static long append(Topic topic, String... values) {
    return topic.append(events(values), CommitDurability.SYNC).last();
  }

  /** Positions and values, as {@code 1 a}. */
  public static List<String> text(TopicPage page) {
    return page.messages().stream().map(LogContractCase::text).toList();
  }

  public static String text(StoredTopicMessage message) {
    return message.position() + " " + message.message().value().toUtf8();
  }

  public static List<String> all(Topic topic) {
    return text(topic.read(Seek.beginning(), 1000));
  }
}
