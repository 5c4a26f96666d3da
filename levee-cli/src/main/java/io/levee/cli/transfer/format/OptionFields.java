package io.levee.cli.transfer.format;

import io.levee.store.DestinationOptions;
import io.levee.store.DestinationOptions.Expiry;
import io.levee.store.topic.Compaction;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.PublicRate;
import io.levee.store.topic.TopicOptions;
import java.util.List;
import java.util.Optional;

/** Converts the options of destinations, log topics and groups to and from fields. */
public final class OptionFields {

  private OptionFields() {}

  public static JsonObject of(DestinationOptions options) {
    return new JsonObject()
        .put("lanes", options.lanes())
        .put("expiry", options.expiry())
        .put("deadLetterChannel", options.deadLetterChannel().orElse(null));
  }

  public static DestinationOptions destination(Fields in) {
    return new DestinationOptions(
        Math.max(1, in.integer("lanes", 1, DestinationOptions.MAX_LANES)),
        in.optional("expiry").map(value -> value.constant(Expiry.class)).orElse(Expiry.DISCARD),
        Optional.ofNullable(in.text("deadLetterChannel")));
  }

  public static JsonObject of(TopicOptions options) {
    JsonObject out =
        new JsonObject()
            .number("retainMillis", options.retainMillis())
            .number("retainBytes", options.retainBytes())
            .number("retainMessages", options.retainMessages())
            .number("maxMessageBytes", options.maxMessageBytes())
            .number("deduplicateMillis", options.deduplicateMillis());
    options
        .publicRate()
        .ifPresent(rate ->
            out.put(
                "publicRate",
                new JsonObject()
                    .put("messages", rate.messages())
                    .put("perMillis", rate.perMillis())));
    options
        .compaction()
        .ifPresent(how ->
            out.put(
                "compaction",
                new JsonObject()
                    .put("minLagMillis", how.minLagMillis())
                    .put("tombstoneMillis", how.tombstoneMillis())));
    return out;
  }

  public static TopicOptions topic(Fields in) {
    return new TopicOptions(
        in.count("retainMillis"),
        in.count("retainBytes"),
        in.count("retainMessages"),
        in.integer("maxMessageBytes", 0, Integer.MAX_VALUE),
        in.count("deduplicateMillis"),
        in.optional("publicRate").map(value -> value.object(OptionFields::rate)),
        in.optional("compaction").map(value -> value.object(OptionFields::compaction)));
  }

  private static PublicRate rate(Fields in) {
    return new PublicRate(in.required("messages").count(), in.required("perMillis").count());
  }

  private static Compaction compaction(Fields in) {
    return new Compaction(
        in.count("minLagMillis"),
        in.optional("tombstoneMillis")
            .map(Value::count)
            .orElse(Compaction.DEFAULT.tombstoneMillis()));
  }

  public static JsonObject of(GroupOptions options) {
    return new JsonObject()
        .put("ackDeadlineMillis", options.ackDeadlineMillis())
        .put("maxInFlight", options.maxInFlight())
        .number("maxDeliveries", options.maxDeliveries())
        .put("deadLetterTopic", options.deadLetterTopic().orElse(null))
        .put("backoffMillis", options.backoffMillis().isEmpty() ? null : options.backoffMillis());
  }

  public static GroupOptions group(Fields in) {
    return new GroupOptions(
        in.required("ackDeadlineMillis").count(),
        Math.max(1, in.integer("maxInFlight", 1, GroupOptions.MAX_IN_FLIGHT)),
        in.integer("maxDeliveries", 0, Integer.MAX_VALUE),
        Optional.ofNullable(in.text("deadLetterTopic")),
        in.optional("backoffMillis").map(Value::list).orElse(List.of()).stream()
            .map(Value::count)
            .toList());
  }
}
