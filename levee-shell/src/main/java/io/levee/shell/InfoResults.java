package io.levee.shell;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.store.topic.GroupInfo;
import io.levee.store.topic.TopicInfo;
import io.levee.store.topic.TopicOptions;
import java.util.List;

/** Builds the results of {@code INFO FOR}. */
final class InfoResults {

  private InfoResults() {}

  /** The topics and collections of the database in use. */
  static ObjectNode database(Session session) {
    String database = session.inDatabase("");
    Databases databases = session.shell().databases();
    ObjectNode answer = Json.object().put("name", session.location());
    addAll(answer.putArray("topics"), databases.topics(database), session);
    addAll(answer.putArray("collections"), databases.collections(database), session);
    return answer;
  }

  private static void addAll(ArrayNode list, List<String> names, Session session) {
    names.forEach(name -> list.add(session.shortName(name)));
  }

  /** Includes limits only if they are set, and the first position only if there is a message. */
  static ObjectNode topic(Session session, TableName table) {
    TopicInfo topic = session.topic(table).info();
    ObjectNode answer = Json.object().put("name", session.shortName(topic.name()));
    if (topic.count() > 0) {
      answer.put("first", topic.first());
    }
    answer.put("last", topic.last());
    addLimits(answer, topic, session.shell().rules(topic.name()));
    ObjectNode readers = answer.putObject("consumers");
    topic
        .readers()
        .forEach(reader ->
            readers
                .putObject(reader.name())
                .put("position", reader.position())
                .put("lag", reader.lag()));
    ObjectNode groups = answer.putObject("groups");
    topic.groups().forEach(group -> addFigures(groups.putObject(group.name()), group, session));
    addConsumers(answer, session, topic.name());
    return answer;
  }

  private static void addLimits(ObjectNode answer, TopicInfo topic, TopicRules rules) {
    TopicOptions options = topic.options();
    if (options.retainMillis() > 0) {
      answer.put("retain", Durations.text(options.retainMillis()));
    }
    if (options.retainMessages() > 0) {
      answer.put("retain_messages", options.retainMessages());
    }
    if (options.retainBytes() > 0) {
      answer.put("retain_bytes", options.retainBytes());
    }
    answer.put("bytes", topic.bytes());
    if (topic.delayed().messages() > 0) {
      answer.put("delayed", topic.delayed().messages());
      answer.put("delayed_bytes", topic.delayed().bytes());
    }
    if (options.maxMessageBytes() > 0) {
      answer.put("max_bytes", options.maxMessageBytes());
    }
    if (options.deduplicateMillis() > 0) {
      answer.put("deduplicate", Durations.text(options.deduplicateMillis()));
      answer.put("deduplicate_on", rules.deduplicateOn());
    }
    options
        .publicRate()
        .ifPresent(rate ->
            answer.put(
                "public_rate", rate.messages() + " per " + Durations.text(rate.perMillis())));
    options
        .compaction()
        .ifPresent(compaction ->
            answer
                .put("compact_on", rules.compactOn())
                .put("after", Durations.text(compaction.minLagMillis()))
                .put("tombstones", Durations.text(compaction.tombstoneMillis()))
                .put("messages", topic.count()));
  }

  private static void addFigures(ObjectNode answer, GroupInfo group, Session session) {
    answer
        .put("position", group.position())
        .put("committed", group.committed())
        .put("lag", group.lag())
        .put("in_flight", group.inFlight())
        .put("redelivered", group.redelivered())
        .put("dead_lettered", group.givenUp())
        .put("deadline", Durations.text(group.options().ackDeadlineMillis()))
        .put("width", group.options().maxInFlight());
    if (group.options().maxDeliveries() > 0) {
      answer.put("deliveries", group.options().maxDeliveries());
    }
    group
        .options()
        .deadLetterTopic()
        .ifPresent(topic -> answer.put("dead_letter", session.shortName(topic)));
  }

  private static void addConsumers(ObjectNode answer, Session session, String topic) {
    Ingestions consumers = session.shell().consumers();
    ObjectNode ingestedBy = answer.putObject("ingested_by");
    for (DeclaredConsumer consumer : consumers.of(topic)) {
      ObjectNode figures =
          ingestedBy
              .putObject(session.shortName(consumer.name()))
              .put("group", consumer.group())
              .put("table", session.shortName(consumer.collection()))
              .put("running", consumers.isRunning(consumer.name()));
      if (!consumer.stopped().isEmpty()) {
        figures.put("stopped", consumer.stopped());
      }
    }
  }
}
