package io.levee.cli.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.levee.store.DiskHolder;

/**
 * One of those who hold the disk of a store.
 *
 * @param kind what it is
 * @param name its name; empty for what has none
 * @param count how many messages, items or bodies it holds
 * @param bytes their bytes
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
record HolderFigures(String kind, String name, long count, long bytes) {

  static HolderFigures of(DiskHolder holder) {
    String destination = holder.destination().map(Object::toString).orElse("");
    String name =
        holder
            .subscription()
            .map(subscription -> destination + " " + StoreFigures.readable(subscription))
            .or(() -> holder.branch().map(Object::toString))
            .or(holder::collection)
            .orElse(destination);
    return new HolderFigures(kind(holder.kind()), name, holder.count(), holder.bytes());
  }

  private static String kind(DiskHolder.Kind kind) {
    return switch (kind) {
      case DESTINATION -> "destination";
      case SUBSCRIPTION -> "subscription";
      case BRANCH -> "branch in doubt";
      case COLLECTION -> "collection";
      case TOPIC -> "topic";
      case UNFINISHED_BODIES -> "unfinished bodies";
      case DEAD_SPACE -> "dead space";
    };
  }
}
