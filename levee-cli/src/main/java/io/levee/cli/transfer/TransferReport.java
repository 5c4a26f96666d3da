package io.levee.cli.transfer;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.levee.cli.admin.SnapshotInfo;
import io.levee.cli.console.Plural;
import io.levee.cli.transfer.format.Totals;
import io.levee.cli.transfer.format.Totals.Unit;
import io.levee.cli.transfer.kahadb.Retirement;
import java.util.List;
import java.util.Optional;

/** The result of an export or import, and its JSON form. */
record TransferReport(
    String source,
    @JsonInclude(JsonInclude.Include.NON_NULL) SnapshotInfo snapshot,
    String target,
    @JsonInclude(JsonInclude.Include.NON_NULL) String retired,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean created,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean partial,
    long destinations,
    long messages,
    @JsonIgnore long delayedJobs,
    long subscriptions,
    long jobs,
    long items,
    long duplicates,
    List<String> warnings) {

  static TransferReport of(
      Object source,
      Optional<SnapshotInfo> snapshot,
      Object target,
      Optional<Retirement> retirement,
      boolean created,
      Totals totals) {
    return new TransferReport(
        source.toString(),
        snapshot.orElse(null),
        target.toString(),
        retirement.map(done -> done.marker().toString()).orElse(null),
        created,
        totals.isPartial(),
        totals.of(Unit.DESTINATIONS),
        totals.of(Unit.MESSAGES),
        totals.of(Unit.DELAYED_JOBS),
        totals.of(Unit.SUBSCRIPTIONS),
        totals.of(Unit.JOBS),
        totals.of(Unit.ITEMS),
        totals.of(Unit.DUPLICATES),
        totals.warnings());
  }

  /** The counts in words. */
  String summary() {
    return "%s%s, %s, %s%s and %s"
        .formatted(
            Plural.of(messages, "message"),
            delayedJobs == 0 ? "" : " (including " + Plural.of(delayedJobs, "delayed job") + ")",
            Plural.of(destinations, "destination"),
            Plural.of(subscriptions, "subscription"),
            items == 0 ? "" : ", " + Plural.of(items, "collection item"),
            Plural.of(jobs, "scheduled job"));
  }
}
